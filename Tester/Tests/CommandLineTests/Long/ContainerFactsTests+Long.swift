import TesterSupport
import Testing

@testable import CommandLineTests

extension ContainerFactsTests {
  @Suite(.long) struct Long {
    private let suite = ContainerFactsTests()

    #if arch(x86_64)
      /// Can fail only on a machine that traps `cpuid`.
      @Test(.needs("cc")) func `cpuid does not change the order of threads`() throws {
        let source: String = """
          #include <cpuid.h>
          #include <pthread.h>
          #include <stdio.h>
          #include <sys/random.h>
          static int asks;
          static void *work(void *name) {
            for (unsigned i = 0, a, b, c, d; i < 80; i++) {
              if (asks) __cpuid(1, a, b, c, d);
              if (getrandom(&a, 1, 0) == 1) puts(name);
            }
            return NULL;
          }
          int main(int count, char **arguments) {
            pthread_t other;
            asks = count > 1;
            pthread_create(&other, NULL, work, "b");
            work("a");
            return pthread_join(other, NULL);
          }
          """
        let project = try ProjectFolder(services: "app: {command: sh -e /p/script, volumes: ['.:/p']}")
        try project.write("turns.c", source)
        try project.write("script", "cd /p; ./turns > plain; ./turns cpuid > asked; cmp plain asked")
        let (code, text) = try project.shell("cc -pthread -o turns turns.c && eddy simulate . --until app")
        expectEqual(code, 0, "\(text)")
      }
    #endif

    @Test(.needs("node")) func `V8 optimizes a loop while it runs`() throws {
      let loop: String = "(n => { for (let i = 0; i < n; i++); require('fs').writeSync(1, 'end'); })(2e7)"
      let (passes, text) = try suite.simulate(
        "stdbuf -o0 node --trace-osr -e \"\(loop)\" > /dev/shm/out; sed '/^end/,$d' /dev/shm/out | grep -i 'OSR - entry'"
      )
      expectTrue(passes, "\(text)")
    }

    @Test(.needs("java")) func `the JVM takes seeds from the kernel, unless the user objects`() throws {
      let script: String = """
        java -XshowSettings:properties -version &> /dev/shm/out
        grep 'secureRandomSeed = true' /dev/shm/out
        if grep 'Picked up' /dev/shm/out; then exit 1; fi
        java -XX:+PrintFlagsFinal -version | grep 'BackgroundCompilation *= false'
        export JAVA_TOOL_OPTIONS=-Djava.util.secureRandomSeed=false
        java -XshowSettings:properties -version |& grep 'secureRandomSeed = false'
        """
      let (passes, text) = try suite.simulate(script)
      expectTrue(passes, "\(text)")
    }

    @Test(.needs("java")) func `the JVM sizes its heap by mem_limit`() throws {
      let script = "java -XX:+PrintFlagsFinal -version | grep ' MaxHeapSize *= 268435456 '"
      let (passes, text) = try suite.simulate(script, keys: "mem_limit: 1g")
      expectTrue(passes, "\(text)")
    }
  }
}
