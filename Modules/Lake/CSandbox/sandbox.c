// SPDX-License-Identifier: Apache-2.0
#define _GNU_SOURCE
#include "CSandbox.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/audit.h>
#include <linux/filter.h>
#include <linux/landlock.h>
#include <linux/seccomp.h>
#include <sched.h>
#include <signal.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#define COUNT(array) (sizeof(array) / sizeof *(array))
#define EACH(item, list) for (const char *item = list; *item; item += strlen(item) + 1)

typedef struct {
    const char *arguments, *readable, *writable;
    uint64_t mapped_bytes_max;
    int niceness, layers;
} myelin_sandbox;

// `become` and what it calls run after vfork, in the parent's memory: no allocation and no lock.

/// A path that cannot be granted stays hidden.
static void grant(int rules, const char *path, uint64_t access) {
    struct landlock_path_beneath_attr rule = {.allowed_access = access, .parent_fd = open(path, O_PATH | O_CLOEXEC)};
    if (rule.parent_fd < 0) return;
    syscall(SYS_landlock_add_rule, rules, LANDLOCK_RULE_PATH_BENEATH, &rule, 0);
    close(rule.parent_fd);
}

/// Landlock, from Linux 5.13 on, hides all files but those that are named.
static int restrict_files(const myelin_sandbox *sandbox) {
    struct landlock_ruleset_attr all = {.handled_access_fs = (LANDLOCK_ACCESS_FS_MAKE_SYM << 1) - 1};
    int rules = (int)syscall(SYS_landlock_create_ruleset, &all, sizeof all, 0);
    if (rules < 0) return -1;
    const uint64_t read = LANDLOCK_ACCESS_FS_READ_FILE, execute = read | LANDLOCK_ACCESS_FS_EXECUTE;
    grant(rules, sandbox->arguments, execute);
    EACH(path, "/lib\0/lib64\0/usr/lib\0/usr/lib64\0") grant(rules, path, execute);
    EACH(path, "/etc/ld.so.cache\0/proc/self/cgroup\0/sys/fs/cgroup\0/sys/devices/system/cpu\0") grant(rules, path, read);
    EACH(path, sandbox->readable) grant(rules, path, read);
    grant(rules, sandbox->writable, read | LANDLOCK_ACCESS_FS_WRITE_FILE);
    return syscall(SYS_landlock_restrict_self, rules, 0) ? -1 : close(rules);
}

#if defined(__x86_64__)
#define ARCHITECTURE AUDIT_ARCH_X86_64
#define OLDER_CALLS SYS_access, SYS_arch_prctl, SYS_stat, SYS_lstat, SYS_readlink, SYS_poll, SYS_time,
#else
#define ARCHITECTURE AUDIT_ARCH_AARCH64
#define OLDER_CALLS
#endif

#define LOAD(field) BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, field))
#define ALLOW BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW)
#define REFUSE(number) BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ERRNO | (number))
/// Allows `call` if the bits `mask` of an argument are `value`.
#define ALLOW_IF(call, argument, mask, value)                                                                    \
    BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, call, 0, 5), LOAD(args[argument]), BPF_STMT(BPF_ALU | BPF_AND | BPF_K, mask), \
        BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, value, 0, 1), ALLOW, REFUSE(EACCES)

/// Leaves memory, threads, clocks and files: no socket, no new process, and no call that reaches another process.
static int restrict_calls(int may_write) {
    static const unsigned reading[] = {
        OLDER_CALLS SYS_read, SYS_pread64, SYS_readv, SYS_write, SYS_writev, SYS_lseek, SYS_close, SYS_fcntl, SYS_fstat,
        SYS_newfstatat, SYS_statx, SYS_statfs, SYS_fstatfs, SYS_faccessat, SYS_readlinkat, SYS_getdents64, SYS_getcwd,
        SYS_fadvise64, SYS_ppoll, SYS_mmap, SYS_munmap, SYS_mremap, SYS_mprotect, SYS_madvise, SYS_brk, SYS_futex,
        SYS_set_robust_list, SYS_set_tid_address, SYS_rseq, SYS_sched_yield, SYS_sched_getaffinity, SYS_getcpu,
        SYS_clock_gettime, SYS_clock_getres, SYS_gettimeofday, SYS_nanosleep, SYS_clock_nanosleep, SYS_rt_sigaction,
        SYS_rt_sigprocmask, SYS_rt_sigreturn, SYS_sigaltstack, SYS_restart_syscall, SYS_getrandom, SYS_getpid,
        SYS_gettid, SYS_getuid, SYS_geteuid, SYS_getrusage, SYS_sysinfo, SYS_uname, SYS_execve, SYS_exit, SYS_exit_group};
    static const unsigned writing[] = {SYS_openat, SYS_pwrite64, SYS_ftruncate, SYS_fsync, SYS_fdatasync};
    static const struct sock_filter last[] = {
        // COPY opens its target even if that is the standard output. With the error number 0, the call opens nothing
        // and returns the descriptor 0, which `become` has made a copy of the standard output.
        BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_openat, 0, 4), LOAD(args[2]),
        BPF_JUMP(BPF_JMP | BPF_JSET | BPF_K, O_WRONLY, 0, 1), REFUSE(0), LOAD(nr),
        ALLOW_IF(SYS_openat, 2, O_ACCMODE | O_CREAT | O_TRUNC, O_RDONLY),
        ALLOW_IF(SYS_clone, 0, CLONE_THREAD, CLONE_THREAD), ALLOW_IF(SYS_prlimit64, 0, ~0u, 0),
        // The C library answers this error of a newer call, such as clone3, with the older one.
        REFUSE(ENOSYS)};
    struct sock_filter code[9 + 2 * (COUNT(reading) + COUNT(writing)) + COUNT(last)] = {
        LOAD(arch), BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, ARCHITECTURE, 1, 0), REFUSE(ENOSYS), LOAD(nr),
        // COPY closes the descriptor 0 that it gets below, and the next COPY needs it again.
        BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_close, 0, 4), LOAD(args[0]),
        BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, 0, 0, 1), REFUSE(0), LOAD(nr)};
    unsigned short length = 9;
    for (size_t index = 0; index < COUNT(reading) + (may_write ? COUNT(writing) : 0); index++) {
        unsigned call = index < COUNT(reading) ? reading[index] : writing[index - COUNT(reading)];
        code[length++] = (struct sock_filter)BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, call, 0, 1);
        code[length++] = (struct sock_filter)ALLOW;
    }
    memcpy(code + length, last, sizeof last);
    return prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &(struct sock_fprog){length + COUNT(last), code});
}

/// Returns 0 if all layers of `sandbox` are in force, and otherwise sets errno.
static int confine(const myelin_sandbox *sandbox) {
    if (prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) && sandbox->layers) return -1;
    if (sandbox->layers & MYELIN_SANDBOX_LANDLOCK && restrict_files(sandbox)) return -1;
    return sandbox->layers & MYELIN_SANDBOX_SECCOMP ? restrict_calls(*sandbox->writable) : 0;
}

/// Keeps a hard limit that is lower already.
static void limit(int resource, rlim_t most) {
    struct rlimit before;
    if (!getrlimit(resource, &before) && before.rlim_max < most) most = before.rlim_max;
    if (setrlimit(resource, &(struct rlimit){most, most})) _exit(MYELIN_SANDBOX_UNCONFINED);
}

__attribute__((noinline, noreturn)) static void try_layer(int layer) {
    // A supervisor's filter may answer with SIGSYS, and a core file would hold the parent's memory.
    setrlimit(RLIMIT_CORE, &(struct rlimit){0, 0});
    _exit(confine(&(myelin_sandbox){.arguments = "", .readable = "", .writable = "", .layers = layer}) ? errno : 0);
}

int myelin_sandbox_probe(int layer) {
    sigset_t all, before;
    sigfillset(&all);
    pthread_sigmask(SIG_SETMASK, &all, &before);
    pid_t child = vfork();
    if (child == 0) try_layer(layer);
    int status = 0, has_ended = child > 0 && waitpid(child, &status, 0) == child;
    pthread_sigmask(SIG_SETMASK, &before, NULL);
    if (!has_ended) return -1;
    if (WIFSIGNALED(status)) return WTERMSIG(status) == SIGSYS ? 0 : -1;
    int error = WEXITSTATUS(status);
    return error == EMFILE || error == ENFILE || error == ENOMEM ? -1 : error == 0;
}

__attribute__((noinline, noreturn)) static void become(
    const myelin_sandbox *sandbox, char **arguments, const int streams[3], pid_t parent) {
    // A handler of the parent must not run here. Its own group keeps the terminal's signals from the child.
    for (int number = 1; number < NSIG; number++) sigaction(number, &(struct sigaction){.sa_handler = SIG_DFL}, NULL);
    sigprocmask(SIG_SETMASK, &(sigset_t){0}, NULL);
    setpgid(0, 0);
    if (prctl(PR_SET_PDEATHSIG, SIGKILL) || getppid() != parent) _exit(127);
    // The input keeps its own descriptor, because `restrict_calls` needs 0 for the output.
    for (int number = 0; number < 3; number++) {
        if (dup2(streams[number ? number : 1], number) < 0 || fcntl(number, F_SETFD, 0)) _exit(127);
    }
    if (syscall(SYS_close_range, 3, ~0u, 4 /* CLOSE_RANGE_CLOEXEC, from Linux 5.11 on */)) {
        for (long number = sysconf(_SC_OPEN_MAX); number >= 3; number--) fcntl((int)number, F_SETFD, FD_CLOEXEC);
    }
    if (fcntl(streams[0], F_SETFD, 0)) _exit(127);
    static const char own[] = "/proc/self/fd/";
    EACH(path, sandbox->readable) {
        if (!strncmp(path, own, sizeof own - 1) && fcntl(atoi(path + sizeof own - 1), F_SETFD, 0)) _exit(127);
    }
    limit(RLIMIT_CORE, 0);
    limit(RLIMIT_DATA, sandbox->mapped_bytes_max);
    if (!*sandbox->writable) limit(RLIMIT_FSIZE, 0);
    setpriority(PRIO_PROCESS, 0, getpriority(PRIO_PROCESS, 0) + sandbox->niceness);
    // A thread of this class never preempts another when it wakes up.
    sched_setscheduler(0, SCHED_BATCH, &(struct sched_param){0});
    if (confine(sandbox)) _exit(MYELIN_SANDBOX_UNCONFINED);
    execve(arguments[0], arguments, (char *[]){NULL});
    _exit(127);
}

static int open_in_proc(int child, const char *name, int flags) {
    char path[64];
    snprintf(path, sizeof path, "/proc/%d/%s", child, name);
    return open(path, flags | O_CLOEXEC);
}

int myelin_sandbox_start(
    const char *command, const char *readable, const char *writable, uint64_t mapped_bytes_max, int niceness,
    int layers, int streams[3]) {
    const myelin_sandbox sandbox = {command, readable, writable, mapped_bytes_max, niceness, layers};
    char *arguments[16] = {NULL}, input[32];
    size_t count = 0;
    EACH(argument, sandbox.arguments) {
        if (count == COUNT(arguments) - 2) return -E2BIG;
        arguments[count++] = (char *)argument;
    }
    int in[2] = {-1, -1}, out[2] = {-1, -1}, err[2] = {-1, -1};
    pid_t child = -1, parent = getpid();
    sigset_t all, before;
    sigfillset(&all);
    pthread_sigmask(SIG_SETMASK, &all, &before);
    // The child opens its input by name, and so gets a description of it that blocks.
    if (!pipe2(in, O_CLOEXEC | O_NONBLOCK) && !pipe2(out, O_CLOEXEC) && !pipe2(err, O_CLOEXEC)) {
        snprintf(input, sizeof input, "/proc/self/fd/%d", in[0]);
        arguments[count] = input;
        // Unlike fork, this neither copies a broker's page tables nor makes its threads fault on their next writes.
        child = vfork();
        if (child == 0) become(&sandbox, arguments, (int[]){in[0], out[1], err[1]}, parent);
    }
    int result = child < 0 ? -errno : child;
    sigaddset(&before, SIGPIPE);
    pthread_sigmask(SIG_SETMASK, &before, NULL);
    close(in[0]), close(out[1]), close(err[1]);
    if (child < 0) return close(in[1]), close(out[0]), close(err[0]), result;
    // When the machine runs out of memory, the kernel is to end the child, not the node.
    int score = open_in_proc(child, "oom_score_adj", O_WRONLY);
    if (score >= 0) (void)!write(score, "1000", 4), close(score);
    streams[0] = in[1], streams[1] = out[0], streams[2] = err[0];
    return result;
}

uint64_t myelin_sandbox_resident_bytes(int child) {
    char text[128] = {0};
    unsigned long resident = 0, shared = 0;
    int file = open_in_proc(child, "statm", O_RDONLY);
    if (file < 0) return 0;
    if (read(file, text, sizeof text - 1) > 0) sscanf(text, "%*u %lu %lu", &resident, &shared);
    close(file);
    return (uint64_t)(resident - shared) * (uint64_t)sysconf(_SC_PAGESIZE);
}
