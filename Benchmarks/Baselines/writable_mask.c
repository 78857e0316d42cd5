// SPDX-License-Identifier: Apache-2.0
//
// Lets a Swift program run under Valgrind: LD_PRELOAD this. Valgrind edits the mask that a program passes to
// sigsuspend, and crashes because libdispatch keeps its mask in read-only memory.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <signal.h>

int sigsuspend(const sigset_t *mask) {
    int (*next)(const sigset_t *) = dlsym(RTLD_NEXT, "sigsuspend");
    sigset_t copy = *mask;
    return next(&copy);
}
