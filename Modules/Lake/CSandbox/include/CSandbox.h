// SPDX-License-Identifier: Apache-2.0
#ifndef MYELIN_CSANDBOX_H
#define MYELIN_CSANDBOX_H
#include <stdint.h>

/// Starts a child without environment or other descriptors, confined as far as the kernel allows. The kernel kills it
/// when the calling *thread* ends. A child that cannot be executed ends with status 127.
///
/// - `command`: the executable and its arguments, each ended by a zero byte, and an empty string after the last.
/// - `readable`: the files and folders that it may read beside the system's libraries, in the same form. It inherits
///   the descriptors that are listed as `/proc/self/fd/NUMBER`.
/// - `writable`: the one of those files that it may write; empty for none.
/// - `mapped_bytes_max`: the limit of its private mappings, which include memory that it has not touched.
///
/// Returns its id and the other ends of its standard input, output and error, or the negated errno.
int myelin_sandbox_start(
    const char *command, const char *readable, const char *writable, uint64_t mapped_bytes_max, int niceness,
    int streams[3]);

/// The resident memory that is the child's alone; 0 if it is unknown.
uint64_t myelin_sandbox_resident_bytes(int child);

#endif
