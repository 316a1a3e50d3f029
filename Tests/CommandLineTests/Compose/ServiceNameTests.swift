import Expectations
import Skipping
import TestThreads
import Testing

/// Names, addresses and volumes follow the containers.
@Suite(.threaded, .needsNamespaces) struct ServiceNameTests {
  /// Runs a script in the service `client`, which has the project in its working directory.
  private func expectSuccess(
    _ script: String, services: String = "db: {command: sleep infinity}", files: [String: String] = [:],
    build: String = "true"
  ) throws {
    let project = try ProjectFolder(
      services: "\(services)\nclient: {command: sleep infinity, working_dir: /p, volumes: ['.:/p:ro']}")
    for (name, text) in files { try project.write(name, text) }
    try project.writeScript(
      "run", "set -ex\naddresses() { getent hosts $@ | cut -d' ' -f1 | xargs; }\n\(script)")
    let (code, text) = try project.shell("\(build) && eddy simulate . --run 'client: /p/run' --verify")
    expectEqual(code, 0, "\(text)")
    expectContains(text, "reproducible: yes")
  }

  /// - Parameters:
  ///   - lookup: A command that prints the address of `db`.
  ///   - error: What it prints for an unknown name.
  private func expectNameFollows(
    _ lookup: String, error: String, setup: String = "", files: [String: String] = [:], build: String = "true"
  ) throws {
    let script: String = """
      \(setup)
      prints() { sleep 3; [[ "$({ \(lookup); } 2>&1)" = *"$1"* ]]; }
      prints 10.0.0.1
      eddy-ctl stop -t 0 db
      prints '\(error)'
      eddy-ctl start db
      prints 10.0.0.1
      """
    try expectSuccess(script, files: files, build: build)
  }

  @Test func `glibc resolves only a running service`() throws {
    try expectNameFollows("getent ahosts db || echo code $?", error: "code 2")
  }

  @Test func `a scaled name lists the running replicas in varying order`() throws {
    try expectSuccess(
      """
      test "$(addresses web | wc -w)" = 3
      eddy-ctl stop -t 0 web-2
      orders=$(for _ in {1..12}; do addresses web; done | sort -u | xargs)
      test "$orders" = '10.0.0.1 10.0.0.3 10.0.0.3 10.0.0.1'
      """, services: "web: {command: sleep infinity, scale: 3}")
  }

  @Test func `services swap addresses if they come up in another order`() throws {
    try expectSuccess(
      """
      redeploy() { eddy-ctl down -t 0 a b; eddy-ctl up -d $1; eddy-ctl up -d $2; }
      redeploy a b
      test "$(addresses a b)" = '10.0.0.1 10.0.0.2'
      redeploy b a
      test "$(addresses a b)" = '10.0.0.2 10.0.0.1'
      """, services: "a: {command: sleep infinity}\nb: {command: sleep infinity}")
  }

  @Test func `down -v empties a shared volume once`() throws {
    try expectSuccess(
      "eddy-ctl down -v -t 0 a b; eddy-ctl up --wait --wait-timeout 10 a b",
      services: """
        a: &writer
          command: sh -c 'hostname >> /data/starts; exec sleep infinity'
          volumes: ['data:/data']
          healthcheck: {test: 'sort /data/starts | xargs | grep -x "a b"', interval: 1s}
        b: *writer
        """)
  }

  @Suite(.long) struct Long {
    private let tests = ServiceNameTests()

    @Test(.needs("musl-gcc")) func `musl resolves only a running service`() throws {
      let source: String = """
        #include <arpa/inet.h>
        #include <netdb.h>
        #include <stdio.h>
        int main(void) {
          struct addrinfo *found;
          int error = getaddrinfo("db", NULL, NULL, &found);
          puts(error ? gai_strerror(error) : inet_ntoa(((struct sockaddr_in *)found->ai_addr)->sin_addr));
        }
        """
      try tests.expectNameFollows(
        "./lookup", error: "Name does not resolve", files: ["lookup.c": source],
        build: "musl-gcc -static -o lookup lookup.c")
    }

    @Test(.needs("go")) func `Go resolves only a running service`() throws {
      let source: String = """
        package main
        import ("fmt"; "net")
        func main() { fmt.Println(net.LookupHost("db")) }
        """
      try tests.expectNameFollows(
        "./lookup", error: "no such host", files: ["lookup.go": source],
        build: "CGO_ENABLED=0 go build lookup.go")
    }

    @Test(.needs("node"), arguments: ["lookup", "resolve4"])
    func `Node resolves only a running service`(function: String) throws {
      try tests.expectNameFollows(#"node -e 'dns.\#(function)("db", console.log)'"#, error: "ENOTFOUND")
    }

    @Test(.needs("javac")) func `the JVM resolves only a running service`() throws {
      let source: String = """
        class Lookup {
          public static void main(String[] arguments) throws Exception {
            System.out.println(java.net.InetAddress.getByName("db"));
          }
        }
        """
      try tests.expectNameFollows(
        "java Lookup", error: "UnknownHostException", files: ["Lookup.java": source],
        build: "javac Lookup.java")
    }

    @Test(.needs("/usr/sbin/nginx")) func `nginx resolves only a running service`() throws {
      // Nothing listens on db, so the error log has the result of each lookup.
      let configuration: String = """
        master_process off;
        pid /dev/shm/pid;
        error_log /dev/shm/errors;
        events {}
        http {
          access_log off;
          resolver 127.0.0.11 valid=1s;
          server { listen 8000; location / { set $name db; proxy_pass http://$name; } }
        }
        """
      try tests.expectNameFollows(
        "exec 3<>/dev/tcp/127.0.0.1/8000; echo GET / >&3; cat <&3; tail -1 /dev/shm/errors",
        error: "Host not found", setup: "/usr/sbin/nginx -c /p/nginx.conf",
        files: ["nginx.conf": configuration])
    }
  }
}
