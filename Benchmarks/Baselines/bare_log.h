// SPDX-License-Identifier: Apache-2.0
#ifndef MYELIN_BENCHMARKS_BARE_LOG_H
#define MYELIN_BENCHMARKS_BARE_LOG_H

#include "wire.h"

#include <fcntl.h>
#include <liburing.h>
#include <limits.h>
#include <sys/mman.h>
#include <sys/uio.h>
#include <unistd.h>

// How the bare broker stores batches. Without `synchronizes` they go to their partition's file through the page cache.
// With it, all batches of a round form a group, which one direct and synchronous write puts into a journal. They also
// collect in memory, and reach their partition's file later, in direct writes of whole chunks.

enum { KIB = 1 << 10, MIB = 1 << 20, BLOCK_BYTES = 4 * KIB, HUGE_PAGE_BYTES = 2 * MIB, CHUNK_BYTES = 512 * KIB };
// Two groups can be on their way to the disk while a third one fills.
enum { JOURNAL_BYTES = 256 * MIB, GROUP_BYTES = 32 * MIB, GROUP_COUNT = 3, RING_ENTRIES = 1024 };
// A real broker may reuse its journal only once the partitions' files are durable, so the bare one pays for that too.
enum { SYNC_INTERVAL_BYTES = 32 * MIB };
enum { TAIL_BATCHES = 2048, TAIL_BATCH_BYTES = 2 * KIB };
// These lie in the lowest bits of an operation's label, and the address of its group or chunk in the others.
enum operation { GROUP_WRITE, CHUNK_WRITE, FILE_SYNC, OPERATION_MASK = 3 };

struct partition {
    int descriptor;
    uint64_t byte_count, next_offset;
    // Of the latest batch. A fetch from the file assumes that all batches are alike.
    uint64_t batch_bytes, batch_records;
    uint8_t *chunk;
    size_t chunk_count;
};

struct group {
    uint8_t *bytes;
    size_t count;
    int is_written;
    // Where partition 0 ends with this group.
    uint64_t next_offset;
};

static struct partition *partitions;
static uint32_t partition_count;
static uint64_t capacity;
static int synchronizes;

// The batches of the current read that are not yet in the page cache. They are neighbours in one partition.
static struct {
    struct partition *partition;
    struct iovec pieces[IOV_MAX];
    int piece_count;
    uint64_t byte_count;
} staged;

static struct io_uring ring;
static int has_ring, journal;
static uint64_t journal_position;
static struct group groups[GROUP_COUNT];
// Groups are numbered from 1. Those up to `durable_group` are on the disk, and with them partition 0 up to
// `durable_offset`.
static uint64_t durable_group, filling_group = 1, durable_offset;
// Each spare chunk begins with the address of the next.
static uint8_t *spare_chunks;
// The latest small batches of one record in partition 0, by their offset. Readers of a journaled log get only these.
static uint8_t tail[TAIL_BATCHES][TAIL_BATCH_BYTES];

static size_t batch_size(const uint8_t *batch) { return get32(batch + BATCH_LENGTH) + BATCH_LENGTH + 4; }

// MARK: Through the page cache

static void write_staged(void) {
    if (staged.piece_count == 0) return;
    struct partition *partition = staged.partition;
    check(partition->byte_count + staged.byte_count <= capacity, "the preallocated file is full");
    ssize_t written = pwritev(partition->descriptor, staged.pieces, staged.piece_count, (off_t)partition->byte_count);
    check(written == (ssize_t)staged.byte_count, "pwritev");
    partition->byte_count += staged.byte_count;
    staged.piece_count = 0;
    staged.byte_count = 0;
}

static void stage(struct partition *partition, uint8_t *batch, size_t count) {
    if (staged.partition != partition || staged.piece_count == IOV_MAX) write_staged();
    staged.partition = partition;
    staged.pieces[staged.piece_count++] = (struct iovec){.iov_base = batch, .iov_len = count};
    staged.byte_count += count;
}

// MARK: Through the journal

static struct group *group_of(uint64_t number) { return &groups[number % GROUP_COUNT]; }

static size_t padded(size_t count) { return (count + BLOCK_BYTES - 1) / BLOCK_BYTES * BLOCK_BYTES; }

static uint8_t *allocate_aligned(size_t count) {
    uint8_t *bytes = aligned_alloc(count < HUGE_PAGE_BYTES ? BLOCK_BYTES : HUGE_PAGE_BYTES, count);
    check(bytes != NULL, "no memory for a direct write");
    madvise(bytes, count, MADV_HUGEPAGE);
    return bytes;
}

/// `result` is that of the system call, or a negated errno.
static void complete(enum operation operation, void *subject, long result) {
    errno = result < 0 ? (int)-result : 0;
    if (operation == FILE_SYNC) return check(result == 0, "fdatasync");
    if (operation == CHUNK_WRITE) {
        check(result == CHUNK_BYTES, "a chunk was not written whole");
        memcpy(subject, &spare_chunks, sizeof spare_chunks);
        spare_chunks = subject;
        return;
    }
    struct group *group = subject;
    check(result == (long)padded(group->count), "a group was not written whole");
    group->is_written = 1;
    while ((group = group_of(durable_group + 1))->is_written) {
        durable_group += 1;
        durable_offset = group->next_offset;
        group->is_written = 0;
        group->count = 0;
    }
}

/// Without io_uring, which containers usually forbid, the broker's only thread waits for the disk.
static void begin(enum operation operation, void *subject, int file, uint8_t *bytes, size_t count, uint64_t position) {
    if (!has_ring) {
        long result = operation == FILE_SYNC ? fdatasync(file) : pwrite(file, bytes, count, (off_t)position);
        return complete(operation, subject, result < 0 ? -errno : result);
    }
    struct io_uring_sqe *entry = io_uring_get_sqe(&ring);
    check(entry != NULL, "one round has too many writes");
    if (operation == FILE_SYNC) io_uring_prep_fsync(entry, file, IORING_FSYNC_DATASYNC);
    else io_uring_prep_write(entry, file, bytes, (unsigned)count, position);
    entry->user_data = (uintptr_t)subject | operation;
}

static void collect(struct partition *partition, const uint8_t *bytes, size_t count) {
    while (count > 0) {
        if (partition->chunk == NULL) {
            partition->chunk = spare_chunks == NULL ? allocate_aligned(CHUNK_BYTES) : spare_chunks;
            if (spare_chunks != NULL) memcpy(&spare_chunks, partition->chunk, sizeof spare_chunks);
        }
        size_t room = CHUNK_BYTES - partition->chunk_count, part = count < room ? count : room;
        memcpy(partition->chunk + partition->chunk_count, bytes, part);
        partition->chunk_count += part;
        if (part < room) return;
        begin(CHUNK_WRITE, partition->chunk, partition->descriptor, partition->chunk, CHUNK_BYTES, partition->byte_count);
        partition->byte_count += CHUNK_BYTES;
        partition->chunk = NULL;
        partition->chunk_count = 0;
        if (partition->byte_count % SYNC_INTERVAL_BYTES == 0) begin(FILE_SYNC, NULL, partition->descriptor, NULL, 0, 0);
        bytes += part;
        count -= part;
    }
}

static void add_to_group(struct partition *partition, const uint8_t *batch, size_t count) {
    struct group *group = group_of(filling_group);
    check(group->count + count <= GROUP_BYTES, "too many bytes wait for the journal");
    memcpy(group->bytes + group->count, batch, count);
    group->count += count;
    collect(partition, batch, count);
    if (partition == partitions && partition->batch_records == 1 && count <= TAIL_BATCH_BYTES) {
        memcpy(tail[get64(batch) % TAIL_BATCHES], batch, count);
    }
}

/// Ends a round: takes note of what the disk has finished, and gives it the next group.
static void advance_journal(void) {
    for (struct io_uring_cqe *done; has_ring && io_uring_peek_cqe(&ring, &done) == 0; io_uring_cqe_seen(&ring, done)) {
        complete(done->user_data & OPERATION_MASK, (void *)(done->user_data & ~(uint64_t)OPERATION_MASK), done->res);
    }
    struct group *group = group_of(filling_group);
    if (group->count > 0 && filling_group - durable_group < GROUP_COUNT) {
        size_t count = padded(group->count);
        if (journal_position + count > JOURNAL_BYTES) journal_position = 0;
        group->next_offset = partitions[0].next_offset;
        filling_group += 1;
        begin(GROUP_WRITE, group, journal, group->bytes, count, journal_position);
        journal_position += count;
    }
    if (has_ring && io_uring_sq_ready(&ring) > 0) check(io_uring_submit(&ring) >= 0, "io_uring_submit");
}

/// A write to a block that was written before changes no metadata, so the first start writes the whole journal.
static void open_journal(void) {
    has_ring = io_uring_queue_init(RING_ENTRIES, &ring, IORING_SETUP_COOP_TASKRUN) == 0;
    journal = open("journal", O_WRONLY | O_CREAT | O_DIRECT | O_DSYNC | O_CLOEXEC, 0644);
    check(journal >= 0, "the journal cannot be opened");
    for (int i = 0; i < GROUP_COUNT; i++) groups[i].bytes = allocate_aligned(GROUP_BYTES);
    for (off_t end = lseek(journal, 0, SEEK_END); end < JOURNAL_BYTES; end += HUGE_PAGE_BYTES) {
        memset(groups[0].bytes, 1, HUGE_PAGE_BYTES);
        check(pwrite(journal, groups[0].bytes, HUGE_PAGE_BYTES, end) == HUGE_PAGE_BYTES, "the journal cannot be filled");
    }
}

// MARK: Both ways

static void append(struct partition *partition, uint8_t *batch, size_t count) {
    check(count >= BATCH_HEADER && batch_size(batch) == count, "a partition must get exactly one batch");
    check(crc32c(batch + BATCH_CHECKED, count - BATCH_CHECKED) == get32(batch + BATCH_CHECKSUM), "wrong checksum");
    put64(batch, partition->next_offset);
    partition->batch_bytes = count;
    partition->batch_records = get32(batch + BATCH_LAST_OFFSET_DELTA) + 1;
    partition->next_offset += partition->batch_records;
    if (synchronizes) add_to_group(partition, batch, count);
    else stage(partition, batch, count);
}

/// Opens the files in the current directory.
static void open_log(void) {
    partitions = calloc(partition_count, sizeof *partitions);
    for (uint32_t index = 0; index < partition_count; index++) {
        char path[32];
        snprintf(path, sizeof path, "%u.log", index);
        partitions[index].descriptor = open(path, O_RDWR | O_CREAT | O_CLOEXEC | (synchronizes ? O_DIRECT : 0), 0644);
        check(partitions[index].descriptor >= 0, path);
        if (capacity > 0) check(fallocate(partitions[index].descriptor, 0, 0, (off_t)capacity) == 0, "fallocate");
    }
    if (synchronizes) open_journal();
}

#endif
