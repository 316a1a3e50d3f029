#include "../kit/kit.h"

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static long balance;

static long add(long amount) {
    pthread_mutex_lock(&lock);
    if (!fixed || balance + amount >= 0) balance += amount;
    long result = balance;
    pthread_mutex_unlock(&lock);
    return result;
}

long handle(const char *request) {
    if (request[0] == 'd') return add(10);
    return add(0) >= 10 ? add(-10) : 0;
}
