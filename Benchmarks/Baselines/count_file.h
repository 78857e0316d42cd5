// SPDX-License-Identifier: Apache-2.0
//
// Lets a preloaded library keep its counts in a file, where a benchmark reads them while the process runs.
#pragma once
#include <fcntl.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <unistd.h>

// Maps the file that an environment variable names. Without that variable, it returns `unshared`.
static inline void *map_counts(const char *variable, void *unshared, size_t size) {
    const char *path = getenv(variable);
    if (path == NULL) return unshared;
    int file = open(path, O_RDWR | O_CREAT | O_CLOEXEC, 0644);
    if (file < 0 || ftruncate(file, size) < 0) abort();
    void *mapped = mmap(NULL, size, PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
    if (mapped == MAP_FAILED) abort();
    close(file);
    return mapped;
}
