// SPDX-License-Identifier: Apache-2.0
//
// Counts the system calls of event loops: LD_PRELOAD this and name a file in LOOP_COUNT_FILE, which is mapped.
//
//     0  uint64  calls of eventfd_write, by which one thread wakes the loop of another
//     8  uint64  the other calls that /proc/PID/io leaves out: polls, timers, and submissions to io_uring
//    16  uint64  reads and writes by the calls that only sockets have, which /proc/PID/io leaves out too
#define _GNU_SOURCE
#include <dlfcn.h>
#include <stdatomic.h>
#include <stdint.h>
#include <stdlib.h>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/socket.h>
#include <sys/timerfd.h>

#include "count_file.h"

struct counts {
    _Atomic uint64_t hops, calls, socket_calls;
};

static struct counts private_counts;
static struct counts *counts = &private_counts;

__attribute__((constructor)) static void open_counts(void) {
    counts = map_counts("LOOP_COUNT_FILE", &private_counts, sizeof *counts);
}

#define COUNTED(counter, result, name, parameters, arguments)                 \
    result name parameters {                                                  \
        static result(*_Atomic next) parameters;                              \
        if (next == NULL) next = dlsym(RTLD_NEXT, #name);                     \
        atomic_fetch_add_explicit(&counts->counter, 1, memory_order_relaxed); \
        return next arguments;                                                \
    }

COUNTED(hops, int, eventfd_write, (int file, eventfd_t value), (file, value))
COUNTED(calls, int, epoll_wait, (int file, struct epoll_event *events, int count, int timeout), (file, events, count, timeout))
COUNTED(calls, int, epoll_ctl, (int file, int operation, int target, struct epoll_event *event), (file, operation, target, event))
COUNTED(calls, int, timerfd_settime, (int file, int flags, const struct itimerspec *new, struct itimerspec *old), (file, flags, new, old))
COUNTED(calls, int, io_uring_submit, (void *ring), (ring))
COUNTED(socket_calls, ssize_t, send, (int file, const void *bytes, size_t count, int flags), (file, bytes, count, flags))
COUNTED(socket_calls, ssize_t, sendmsg, (int file, const struct msghdr *message, int flags), (file, message, flags))
COUNTED(socket_calls, ssize_t, recv, (int file, void *bytes, size_t count, int flags), (file, bytes, count, flags))
COUNTED(socket_calls, ssize_t, recvmsg, (int file, struct msghdr *message, int flags), (file, message, flags))
