// SPDX-License-Identifier: Apache-2.0
#ifndef MYELIN_CSANDBOX_H
#define MYELIN_CSANDBOX_H
#include <stdint.h>

/// The layers of the sandbox, as bits.
#define MYELIN_SANDBOX_LANDLOCK 1
#define MYELIN_SANDBOX_SECCOMP 2
/// The exit status of a child that could not be confined, and has run nothing.
#define MYELIN_SANDBOX_UNCONFINED 126

/// Tries one layer in a child that runs nothing. Returns 1 if it works, 0 if the system refuses it, and -1 if a shortage
/// of processes, descriptors or memory has prevented the trial.
int myelin_sandbox_probe(int layer);

/// Starts a confined child without environment or other descriptors. The kernel kills it when the calling *thread* ends.
/// A child that cannot be executed ends with status 127.
///
/// - `command`: the executable and its arguments, each ended by a zero byte, and an empty string after the last.
///   The child gets one more argument, which is the path of its input.
/// - `readable`: the files and folders that it may read beside the system's libraries, in the same form. It inherits
///   the descriptors that are listed as `/proc/self/fd/NUMBER`.
/// - `writable`: the one of those files that it may write; empty for none.
/// - `mapped_bytes_max`: the limit of its private mappings, which include memory that it has not touched.
/// - `layers`: the layers that confine it. If one of them fails, it ends with `MYELIN_SANDBOX_UNCONFINED`.
///
/// Returns its id and the other ends of its input, output and errors, or the negated errno. Writing to the input never
/// blocks, and raises no SIGPIPE in the calling thread.
int myelin_sandbox_start(
    const char *command, const char *readable, const char *writable, uint64_t mapped_bytes_max, int niceness,
    int layers, int streams[3]);

/// The resident memory that is the child's alone; 0 if it is unknown.
uint64_t myelin_sandbox_resident_bytes(int child);

#endif
