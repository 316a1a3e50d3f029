import TesterSupport
import Testing

@testable import CommandLineTests

extension ServiceNameTests {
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
