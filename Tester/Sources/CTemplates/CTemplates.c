#include "CTemplates.h"

#include <string.h>

// #embed is of C23. clang has it in every mode, and warns that other compilers may not.
#pragma clang diagnostic ignored "-Wc23-extensions"

static const struct {
  const char *path;
  const unsigned char *text;
} templates[] = {
    {"Nodes/Python/echo.py", (const unsigned char[]){
#embed "../../../Examples/Nodes/Python/echo.py" suffix(, 0)
    }},
    {"Nodes/Python/maelstrom.py", (const unsigned char[]){
#embed "../../../Examples/Nodes/Python/maelstrom.py" suffix(, 0)
    }},
    {"Nodes/Java/node.sh", (const unsigned char[]){
#embed "../../../Examples/Nodes/Java/node.sh" suffix(, 0)
    }},
    {"Starters/C/node.c", (const unsigned char[]){
#embed "../../../Examples/Starters/C/node.c" suffix(, 0)
    }},
    {"Starters/Go/go.mod", (const unsigned char[]){
#embed "../../../Examples/Starters/Go/go.mod" suffix(, 0)
    }},
    {"Starters/Go/maelstrom/maelstrom.go", (const unsigned char[]){
#embed "../../../Examples/Starters/Go/maelstrom/maelstrom.go" suffix(, 0)
    }},
    {"Starters/Go/node.go", (const unsigned char[]){
#embed "../../../Examples/Starters/Go/node.go" suffix(, 0)
    }},
    {"Starters/Java/Node.java", (const unsigned char[]){
#embed "../../../Examples/Starters/Java/Node.java" suffix(, 0)
    }},
    {"Starters/JavaScript/node.js", (const unsigned char[]){
#embed "../../../Examples/Starters/JavaScript/node.js" suffix(, 0)
    }},
    {"Starters/Ruby/node.rb", (const unsigned char[]){
#embed "../../../Examples/Starters/Ruby/node.rb" suffix(, 0)
    }},
    {"Starters/Rust/maelstrom/json.rs", (const unsigned char[]){
#embed "../../../Examples/Starters/Rust/maelstrom/json.rs" suffix(, 0)
    }},
    {"Starters/Rust/maelstrom/mod.rs", (const unsigned char[]){
#embed "../../../Examples/Starters/Rust/maelstrom/mod.rs" suffix(, 0)
    }},
    {"Starters/Rust/node.rs", (const unsigned char[]){
#embed "../../../Examples/Starters/Rust/node.rs" suffix(, 0)
    }},
    {"Starters/Shell/node.sh", (const unsigned char[]){
#embed "../../../Examples/Starters/Shell/node.sh" suffix(, 0)
    }},
    {"Starters/Swift/Package.swift", (const unsigned char[]){
#embed "../../../Examples/Starters/Swift/Package.swift" suffix(, 0)
    }},
    {"Starters/Swift/Sources/Starter/BroadcastNode.swift", (const unsigned char[]){
#embed "../../../Examples/Starters/Swift/Sources/Starter/BroadcastNode.swift" suffix(, 0)
    }},
    {"Starters/Swift/Sources/Starter/CounterNode.swift", (const unsigned char[]){
#embed "../../../Examples/Starters/Swift/Sources/Starter/CounterNode.swift" suffix(, 0)
    }},
    {"Starters/Swift/Sources/Starter/EchoNode.swift", (const unsigned char[]){
#embed "../../../Examples/Starters/Swift/Sources/Starter/EchoNode.swift" suffix(, 0)
    }},
    {"Starters/Swift/Sources/Starter/KafkaNode.swift", (const unsigned char[]){
#embed "../../../Examples/Starters/Swift/Sources/Starter/KafkaNode.swift" suffix(, 0)
    }},
    {"Starters/Swift/Sources/Starter/Main.swift", (const unsigned char[]){
#embed "../../../Examples/Starters/Swift/Sources/Starter/Main.swift" suffix(, 0)
    }},
    {"Starters/Swift/Sources/Starter/TransactionNode.swift", (const unsigned char[]){
#embed "../../../Examples/Starters/Swift/Sources/Starter/TransactionNode.swift" suffix(, 0)
    }},
    {"Starters/Swift/Sources/Starter/UniqueIDNode.swift", (const unsigned char[]){
#embed "../../../Examples/Starters/Swift/Sources/Starter/UniqueIDNode.swift" suffix(, 0)
    }},
    {"Starters/Swift/Tests/StarterTests/BroadcastNodeTests.swift", (const unsigned char[]){
#embed "../../../Examples/Starters/Swift/Tests/StarterTests/BroadcastNodeTests.swift" suffix(, 0)
    }},
    {"Starters/Swift/Tests/StarterTests/CounterNodeTests.swift", (const unsigned char[]){
#embed "../../../Examples/Starters/Swift/Tests/StarterTests/CounterNodeTests.swift" suffix(, 0)
    }},
    {"Starters/Swift/Tests/StarterTests/EchoNodeTests.swift", (const unsigned char[]){
#embed "../../../Examples/Starters/Swift/Tests/StarterTests/EchoNodeTests.swift" suffix(, 0)
    }},
    {"Starters/Swift/Tests/StarterTests/KafkaNodeTests.swift", (const unsigned char[]){
#embed "../../../Examples/Starters/Swift/Tests/StarterTests/KafkaNodeTests.swift" suffix(, 0)
    }},
    {"Starters/Swift/Tests/StarterTests/TransactionNodeTests.swift", (const unsigned char[]){
#embed "../../../Examples/Starters/Swift/Tests/StarterTests/TransactionNodeTests.swift" suffix(, 0)
    }},
    {"Starters/Swift/Tests/StarterTests/UniqueIDNodeTests.swift", (const unsigned char[]){
#embed "../../../Examples/Starters/Swift/Tests/StarterTests/UniqueIDNodeTests.swift" suffix(, 0)
    }},
    {"Raft/node.py", (const unsigned char[]){
#embed "../../../Examples/Raft/node.py" suffix(, 0)
    }},
    {"Raft/runtime.py", (const unsigned char[]){
#embed "../../../Examples/Raft/runtime.py" suffix(, 0)
    }},
    {"Raft/README.md", (const unsigned char[]){
#embed "../../../Examples/Raft/README.md" suffix(, 0)
    }},
};

const unsigned char *eddy_template(const char *path) {
  for (size_t i = 0; i < sizeof templates / sizeof *templates; i++) {
    if (strcmp(templates[i].path, path) == 0) return templates[i].text;
  }
  return NULL;
}
