#include "../kit/kit.h"

static pthread_mutex_t locks[3] = {PTHREAD_MUTEX_INITIALIZER, PTHREAD_MUTEX_INITIALIZER, PTHREAD_MUTEX_INITIALIZER};
static long balances[3];

long handle(const char *request) {
    int from = request[0] - '0', to = request[2] - '0', swap = fixed && from > to;
    pthread_mutex_lock(&locks[swap ? to : from]);
    pthread_mutex_lock(&locks[swap ? from : to]);
    balances[from]--;
    long result = ++balances[to];
    pthread_mutex_unlock(&locks[to]);
    pthread_mutex_unlock(&locks[from]);
    return result;
}
