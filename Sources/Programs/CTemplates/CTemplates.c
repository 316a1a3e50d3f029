#include "CTemplates.h"

#include <string.h>

// #embed is of C23. clang has it in every mode, and warns that other compilers may not.
#pragma clang diagnostic ignored "-Wc23-extensions"

static const struct {
  const char *path;
  const unsigned char *text;
} templates[] = {
    {"Python/maelstrom.py", (const unsigned char[]){
#embed "../../../Examples/Nodes/Python/maelstrom.py" suffix(, 0)
    }},
    {"Python/threads.py", (const unsigned char[]){
#embed "../../../Examples/Nodes/Python/threads.py" suffix(, 0)
    }},
    {"Python/echo.py", (const unsigned char[]){
#embed "../../../Examples/Nodes/Python/echo.py" suffix(, 0)
    }},
    {"Python/unique-ids.py", (const unsigned char[]){
#embed "../../../Examples/Nodes/Python/unique-ids.py" suffix(, 0)
    }},
    {"Python/g-set.py", (const unsigned char[]){
#embed "../../../Examples/Nodes/Python/g-set.py" suffix(, 0)
    }},
    {"Python/g-counter.py", (const unsigned char[]){
#embed "../../../Examples/Nodes/Python/g-counter.py" suffix(, 0)
    }},
    {"Python/kafka.py", (const unsigned char[]){
#embed "../../../Examples/Nodes/Python/kafka.py" suffix(, 0)
    }},
    {"Python/txn-rw-register.py", (const unsigned char[]){
#embed "../../../Examples/Nodes/Python/txn-rw-register.py" suffix(, 0)
    }},
    {"Python/lin-kv.py", (const unsigned char[]){
#embed "../../../Examples/Nodes/Python/lin-kv.py" suffix(, 0)
    }},
    {"Python/txn-list-append.py", (const unsigned char[]){
#embed "../../../Examples/Nodes/Python/txn-list-append.py" suffix(, 0)
    }},
    {"Ruby/node.rb", (const unsigned char[]){
#embed "../../../Examples/Nodes/Ruby/node.rb" suffix(, 0)
    }},
    {"JavaScript/node.js", (const unsigned char[]){
#embed "../../../Examples/Nodes/JavaScript/node.js" suffix(, 0)
    }},
    {"Go/node.go", (const unsigned char[]){
#embed "../../../Examples/Nodes/Go/node.go" suffix(, 0)
    }},
    {"Rust/node.rs", (const unsigned char[]){
#embed "../../../Examples/Nodes/Rust/node.rs" suffix(, 0)
    }},
    {"Java/Node.java", (const unsigned char[]){
#embed "../../../Examples/Nodes/Java/Node.java" suffix(, 0)
    }},
    {"Java/node.sh", (const unsigned char[]){
#embed "../../../Examples/Nodes/Java/node.sh" suffix(, 0)
    }},
    {"C/epoll.c", (const unsigned char[]){
#embed "../../../Examples/Nodes/C/epoll.c" suffix(, 0)
    }},
    {"C/message.h", (const unsigned char[]){
#embed "../../../Examples/Nodes/C/message.h" suffix(, 0)
    }},
    {"Swift/node.swift", (const unsigned char[]){
#embed "../../../Examples/Nodes/Swift/node.swift" suffix(, 0)
    }},
    {"Shell/node.sh", (const unsigned char[]){
#embed "../../../Examples/Nodes/Shell/node.sh" suffix(, 0)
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
