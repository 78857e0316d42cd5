// SPDX-License-Identifier: Apache-2.0
#ifndef MYELIN_PREFETCH_H
#define MYELIN_PREFETCH_H

#include <stddef.h>
#include <stdint.h>

/// Asks the processor to load `count` bytes into its cache, and does not wait for them. Any address is harmless.
static inline void myelin_prefetch(uintptr_t start, size_t count) {
    enum { LINE_BYTES = 64 };
    for (uintptr_t line = start / LINE_BYTES * LINE_BYTES; line < start + count; line += LINE_BYTES) {
        __builtin_prefetch((const void *)line, 1);
    }
}

#endif
