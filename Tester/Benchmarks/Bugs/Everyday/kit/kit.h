// A server with one thread for each connection. A request and a reply are one line each.
#include <netinet/in.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static int fixed;
long handle(const char *request);

static void *session(void *argument) {
    int fd = (long)argument;
    char line[128] = "";
    long size = 0, n;
    while (!strchr(line, '\n') && (n = read(fd, line + size, sizeof line - 1 - size)) > 0) size += n;
    if (strchr(line, '\n')) {
        size = sprintf(line, "%ld\n", handle(line));
        for (long at = 0; at < size && (n = send(fd, line + at, size - at, MSG_NOSIGNAL)) > 0;) at += n;
    }
    close(fd);
    return NULL;
}

int main(void) {
    fixed = getenv("FIXED") && !strcmp(getenv("FIXED"), "1");
    int server = socket(AF_INET, SOCK_STREAM, 0), on = 1;
    struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(8000)};
    setsockopt(server, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
    if (bind(server, (void *)&address, sizeof address) || listen(server, 128)) return 1;
    for (;;) {
        long fd = accept(server, NULL, NULL);
        pthread_t thread;
        if (fd >= 0 && !pthread_create(&thread, NULL, session, (void *)fd)) pthread_detach(thread);
    }
}
