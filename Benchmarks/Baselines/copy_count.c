// SPDX-License-Identifier: Apache-2.0
//
// Counts what a Swift process copies: LD_PRELOAD this and name a file in COPY_COUNT_FILE, which is mapped.
//
//     0  uint64  bytes given to memcpy and memmove; short copies that the compiler has inlined are not seen
//     8  uint64  calls of swift_retain and swift_unownedRetainStrong from outside Swift's runtime
#define _GNU_SOURCE
#include <dlfcn.h>
#include <stdatomic.h>
#include <stdint.h>
#include <stdlib.h>

#include "count_file.h"

// The C library's memmove under another name, so nothing has to be looked up.
extern void *checked_move(void *, const void *, size_t, size_t) __asm__("__memmove_chk");

struct counts {
    _Atomic uint64_t bytes, retains;
};

static struct counts private_counts;
static struct counts *counts = &private_counts;
static void *(*retain)(void *), *(*retain_unowned)(void *);

__attribute__((constructor)) static void open_counts(void) {
    retain = dlsym(RTLD_NEXT, "swift_retain");
    retain_unowned = dlsym(RTLD_NEXT, "swift_unownedRetainStrong");
    counts = map_counts("COPY_COUNT_FILE", &private_counts, sizeof *counts);
}

void *memmove(void *target, const void *source, size_t size) {
    atomic_fetch_add_explicit(&counts->bytes, size, memory_order_relaxed);
    return checked_move(target, source, size, size);
}

void *memcpy(void *target, const void *source, size_t size) __attribute__((alias("memmove")));

void *swift_retain(void *object) {
    atomic_fetch_add_explicit(&counts->retains, 1, memory_order_relaxed);
    return retain(object);
}

void *swift_unownedRetainStrong(void *object) {
    atomic_fetch_add_explicit(&counts->retains, 1, memory_order_relaxed);
    return retain_unowned(object);
}
