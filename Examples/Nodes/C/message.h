// What both nodes in C share: messages in and out, and the state of a broadcast.
#ifndef MESSAGE_H
#define MESSAGE_H

#include <err.h>
#include <fcntl.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { MAX_PEERS = 64, MAX_VALUES = 4096, MAX_NAME = 32 };

// The values are bits of a row per node, in the order in which this node has learned them.
static struct {
  char id[MAX_NAME];
  int peer_count;
  char peers[MAX_PEERS][MAX_NAME];
  int value_count;
  long values[MAX_VALUES];
  // The file of the values; null if there is none.
  FILE *journal;
  bool is_neighbour[MAX_PEERS];
  // Whether a peer is known to have a value.
  bool acknowledged[MAX_PEERS][MAX_VALUES];
} node;

// The text of a field's value and its length; an empty one if there is no such field. This is enough of JSON for these
// workloads: values are numbers, lists without lists in them, and strings without quotes in them.
typedef struct {
  const char *start;
  int length;
} text;

static inline text field(const char *line, const char *name) {
  char key[MAX_NAME + 4];
  snprintf(key, sizeof key, "\"%s\":", name);
  const char *start = strstr(line, key);
  if (start == NULL) return (text){"", 0};
  start += strlen(key);
  start += strspn(start, " ");
  if (*start == '"') return (text){start + 1, (int)strcspn(start + 1, "\"")};
  if (*start == '[') return (text){start + 1, (int)strcspn(start + 1, "]")};
  return (text){start, (int)strcspn(start, ",}")};
}

// Takes the next name from a list of names, such as "n1","n2". Returns false if there is none.
static inline bool next_name(text *names, text *name) {
  int quotes = (int)strspn(names->start, "\", ");
  if (quotes >= names->length) return false;
  *name = (text){names->start + quotes, (int)strcspn(names->start + quotes, "\"")};
  int length = quotes + name->length;
  *names = (text){names->start + length, names->length - length};
  return true;
}

static inline bool equals(text value, const char *other) {
  return (size_t)value.length == strlen(other) && strncmp(value.start, other, strlen(other)) == 0;
}

// What the node has learned is on the disk before it says anything.
static inline void begin_message(text dest, const char *type) {
  if (node.journal != NULL && fflush(node.journal) != 0) err(1, "journal");
  printf("{\"src\":\"%s\",\"dest\":\"%.*s\",\"body\":{\"type\":\"%s\"", node.id, dest.length, dest.start, type);
}

static inline void end_message(void) {
  fputs("}}\n", stdout);
  fflush(stdout);
}

// Prints the values that `peer` lacks; all if that is -1.
static inline void print_values(int peer) {
  fputs(",\"messages\":[", stdout);
  const char *separator = "";
  for (int i = 0; i < node.value_count; i++) {
    if (peer >= 0 && node.acknowledged[peer][i]) continue;
    printf("%s%ld", separator, node.values[i]);
    separator = ",";
  }
  fputs("]", stdout);
}

// The row of a value, which is new if the node has not seen it.
static inline int learn(long value) {
  for (int i = 0; i < node.value_count; i++) {
    if (node.values[i] == value) return i;
  }
  if (node.value_count == MAX_VALUES) errx(1, "more than %d values: raise MAX_VALUES", MAX_VALUES);
  if (node.journal != NULL && fprintf(node.journal, "[%ld]\n", value) < 0) err(1, "journal");
  node.values[node.value_count] = value;
  return node.value_count++;
}

// Learns the values from before a kill. Those that are learned later are added to the file, whose writes are synced.
static inline void open_journal(const char *directory) {
  int names = open(directory, O_RDONLY);
  FILE *file = names < 0 ? NULL : fdopen(openat(names, "values", O_RDWR | O_CREAT | O_SYNC, 0644), "r+");
  if (file == NULL || fsync(names) != 0 || fseek(file, 0, SEEK_END) != 0) err(1, "%s/values", directory);
  size_t size = (size_t)ftell(file);
  char *bytes = calloc(size + 1, 1), end;
  rewind(file);
  if (bytes == NULL || fread(bytes, 1, size, file) != size) err(1, "journal");
  // After a failed sync, what is read may not be on the disk: write it again.
  rewind(file);
  if (fwrite(bytes, 1, size, file) != size || fflush(file) != 0) err(1, "journal");
  for (size_t place = 0; place < size; place++) {
    long value;
    // A loss of power may have torn a value off its bracket.
    if (bytes[place] == '[' && sscanf(bytes + place, "[%ld%c", &value, &end) == 2 && end == ']') learn(value);
  }
  free(bytes);
  node.journal = file;
}

// The row of a peer; -1 if it is none.
static inline int peer_named(text name) {
  for (int peer = 0; peer < node.peer_count; peer++) {
    if (equals(name, node.peers[peer])) return peer;
  }
  return -1;
}

// Learns the values of a list, which the peer has too.
static inline void learn_from(text source, text list) {
  int peer = peer_named(source);
  if (peer < 0) return;
  const char *end = list.start + list.length;
  for (const char *next = list.start; next < end; next++) {
    char *rest;
    node.acknowledged[peer][learn(strtol(next, &rest, 10))] = true;
    next = rest;
  }
}

static inline void start(const char *line) {
  text id = field(line, "node_id"), ids = field(line, "node_ids");
  snprintf(node.id, sizeof node.id, "%.*s", id.length, id.start);
  for (text name; next_name(&ids, &name);) {
    if (equals(name, node.id)) continue;
    if (node.peer_count == MAX_PEERS) errx(1, "more than %d peers: raise MAX_PEERS", MAX_PEERS);
    node.is_neighbour[node.peer_count] = true;
    snprintf(node.peers[node.peer_count++], MAX_NAME, "%.*s", name.length, name.start);
  }
}

static inline void set_neighbours(text names) {
  memset(node.is_neighbour, 0, sizeof node.is_neighbour);
  for (text name; next_name(&names, &name);) {
    int peer = peer_named(name);
    if (peer >= 0) node.is_neighbour[peer] = true;
  }
}

// Sends each neighbour what it is not known to have.
static inline void gossip(void) {
  for (int peer = 0; peer < node.peer_count; peer++) {
    if (!node.is_neighbour[peer]) continue;
    int lacking = 0;
    for (int i = 0; i < node.value_count; i++) lacking += !node.acknowledged[peer][i];
    if (lacking == 0) continue;
    begin_message((text){node.peers[peer], (int)strlen(node.peers[peer])}, "gossip");
    print_values(peer);
    end_message();
  }
}

static inline void reply(text source, const char *type, text number) {
  begin_message(source, type);
  printf(",\"in_reply_to\":%.*s", number.length, number.start);
}

static inline void handle(const char *line) {
  text source = field(line, "src"), type = field(line, "type"), number = field(line, "msg_id");
  text messages = field(line, "messages");
  if (equals(type, "gossip") || equals(type, "gossip_ok")) learn_from(source, messages);
  if (equals(type, "gossip")) {
    begin_message(source, "gossip_ok");
    printf(",\"messages\":[%.*s]", messages.length, messages.start);
    end_message();
  }
  if (equals(type, "init")) start(line);
  if (equals(type, "topology")) set_neighbours(field(line, node.id));
  if (equals(type, "broadcast")) learn(strtol(field(line, "message").start, NULL, 10));
  if (number.length == 0) return;
  char reply_type[MAX_NAME];
  snprintf(reply_type, sizeof reply_type, "%.*s_ok", type.length, type.start);
  reply(source, reply_type, number);
  if (equals(type, "echo")) {
    text echo = field(line, "echo");
    printf(",\"echo\":\"%.*s\"", echo.length, echo.start);
  }
  if (equals(type, "read")) print_values(-1);
  end_message();
}

#endif
