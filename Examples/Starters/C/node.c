// A node for the workload echo. Standard output carries the messages, so print to stderr.
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static char *node_id;

// The text of a number, or the inside of a flat array or of a string without escapes; empty if the field is missing.
// The caller frees it.
static char *field(const char *message, const char *name) {
  char key[64];
  snprintf(key, sizeof key, "\"%s\":", name);
  const char *start = strstr(message, key);
  if (start == NULL) return strdup("");
  start += strlen(key);
  start += strspn(start, " ");
  if (*start == '"') return strndup(start + 1, strcspn(start + 1, "\""));
  if (*start == '[') return strndup(start + 1, strcspn(start + 1, "]"));
  return strndup(start, strcspn(start, ",}"));
}

// Answers a request that has a msg_id. `fields` is a format of printf, in which each field begins with a comma.
static void reply(const char *request, const char *type, const char *fields, ...) {
  char *source = field(request, "src"), *id = field(request, "msg_id");
  if (*id) {
    printf("{\"src\":\"%s\",\"dest\":\"%s\",\"body\":{\"type\":\"%s\",\"in_reply_to\":%s", node_id, source, type, id);
    va_list values;
    va_start(values, fields);
    vprintf(fields, values);
    va_end(values);
    puts("}}");
  }
  free(source);
  free(id);
}

static void not_implemented(const char *request, const char *type) {
  reply(request, "error", ",\"code\":10,\"text\":\"%s is not implemented\"", type);
}

static void handle(const char *request, const char *type) {
  if (strcmp(type, "init") == 0) {
    node_id = field(request, "node_id");
    reply(request, "init_ok", "");
    return;
  }

  if (strcmp(type, "echo") == 0) {
    char *echo = field(request, "echo");
    reply(request, "echo_ok", ",\"echo\":\"%s\"", echo);
    free(echo);
    return;
  }

  not_implemented(request, type);
}

int main(void) {
  setlinebuf(stdout);
  char *line = NULL;
  for (size_t size = 0; getline(&line, &size, stdin) >= 0;) {
    char *type = field(line, "type");
    handle(line, type);
    free(type);
  }
  free(line);
}
