// SPDX-License-Identifier: Apache-2.0
#ifndef MYELIN_BENCHMARKS_BARE_REQUESTS_H
#define MYELIN_BENCHMARKS_BARE_REQUESTS_H

#include "bare_log.h"

// The requests that the bare broker serves: as many as the load generators and Kafka's producer and latency tools need.
// It has one topic, which it lists as "bench" and serves by any name.

enum { BROKER_ID = 1, TOPIC_NAME_BYTES = 256 };

static const int16_t offered_versions[][3] = {
    {API_PRODUCE, VERSION_PRODUCE, VERSION_PRODUCE}, {API_FETCH, VERSION_FETCH, VERSION_FETCH},
    {API_LIST_OFFSETS, VERSION_LIST_OFFSETS, VERSION_LIST_OFFSETS}, {API_METADATA, VERSION_METADATA, VERSION_METADATA},
    {API_OFFSET_COMMIT, 2, 2}, {API_FIND_COORDINATOR, 0, 0}, {API_API_VERSIONS, 0, 4},
    {API_INIT_PRODUCER_ID, VERSION_INIT_PRODUCER_ID, VERSION_INIT_PRODUCER_ID},
};

static uint16_t port;

/// A request that is being read, and its answer.
struct exchange {
    uint8_t *next, *end;
    struct writer to;
    // The answer must not be sent before the group that is filling is durable.
    int awaits_journal;
    // A range of a file, which follows the answer's bytes.
    int file;
    off_t file_position;
    size_t file_count;
};

static uint8_t *take(struct exchange *it, size_t count) {
    check(count <= (size_t)(it->end - it->next), "a request is cut off");
    it->next += count;
    return it->next - count;
}

static uint32_t take32(struct exchange *it) { return get32(take(it, 4)); }

static void skip_string(struct exchange *it) {
    int16_t count = (int16_t)get16(take(it, 2));
    if (count > 0) take(it, (size_t)count);
}

static uint32_t echo32(struct exchange *it) {
    uint32_t value = take32(it);
    add32(&it->to, value);
    return value;
}

static void echo_name(struct exchange *it) {
    uint16_t count = get16(take(it, 2));
    check(count < TOPIC_NAME_BYTES, "a topic's name is too long");
    add16(&it->to, count);
    add_bytes(&it->to, take(it, count), count);
}

/// Returns the number of the topic's partitions that the request names.
static uint32_t echo_topic(struct exchange *it) {
    check(echo32(it) == 1, "a request must name exactly one topic");
    echo_name(it);
    uint32_t count = echo32(it);
    check(count <= partition_count, "a request names too many partitions");
    return count;
}

/// Also answers that there is no error.
static struct partition *echo_partition(struct exchange *it) {
    uint32_t index = echo32(it);
    check(index < partition_count, "unknown partition");
    add16(&it->to, 0);
    return &partitions[index];
}

static void add_broker(struct writer *to) {
    add32(to, BROKER_ID);
    add_string(to, "127.0.0.1");
    add32(to, port);
}

// MARK: Records

// transactional id, acks, timeout, [topic, [partition, records]]
static void produce(struct exchange *it) {
    skip_string(it);
    take(it, 2 + 4);
    for (uint32_t left = echo_topic(it); left > 0; left--) {
        struct partition *partition = echo_partition(it);
        add64(&it->to, partition->next_offset);
        add64(&it->to, (uint64_t)-1);
        add64(&it->to, 0);
        uint32_t count = take32(it);
        append(partition, take(it, count), count);
    }
    add32(&it->to, 0);
    it->awaits_journal = synchronizes;
}

static void add_file_range(struct exchange *it, const struct partition *partition, uint64_t offset, uint64_t maximum) {
    uint64_t position = offset / partition->batch_records * partition->batch_bytes;
    uint64_t count = partition->byte_count - position;
    if (count > maximum) count = maximum / partition->batch_bytes * partition->batch_bytes;
    it->file = partition->descriptor;
    it->file_position = (off_t)position;
    it->file_count = count == 0 ? partition->batch_bytes : count;
}

static void add_tail(struct writer *to, uint64_t offset, uint64_t maximum) {
    for (size_t start = to->count; offset < durable_offset && to->count - start < maximum; offset++) {
        const uint8_t *batch = tail[offset % TAIL_BATCHES];
        check(get64(batch) == offset && batch[BATCH_MAGIC] != 0, "a reader of a journaled log has left its tail");
        add_bytes(to, batch, batch_size(batch));
    }
}

// replica, wait, minimum, maximum, isolation, session, epoch, [topic, [partition, epoch, offset, start, maximum]]
// Returns false if the request has to wait for records.
static int fetch(struct exchange *it) {
    take(it, 4);
    uint32_t wait = take32(it);
    take(it, 4 + 4 + 1 + 4 + 4);
    add32(&it->to, 0);
    add16(&it->to, 0);
    add32(&it->to, 0);
    check(echo_topic(it) == 1, "a fetch must name exactly one partition");
    const struct partition *partition = echo_partition(it);
    check(!synchronizes || partition == partitions, "a journaled log serves only readers of partition 0");
    const uint8_t *fields = take(it, 4 + 8 + 8 + 4);
    uint64_t offset = get64(fields + 4), maximum = get32(fields + 20);
    uint64_t high_watermark = synchronizes ? durable_offset : partition->next_offset;
    if (offset >= high_watermark && wait > 0) return 0;

    add64(&it->to, high_watermark);
    add64(&it->to, high_watermark);
    add64(&it->to, 0);
    add32(&it->to, (uint32_t)-1);
    add32(&it->to, (uint32_t)-1);
    size_t start = it->to.count += 4;
    if (synchronizes) add_tail(&it->to, offset, maximum < CHUNK_BYTES ? maximum : CHUNK_BYTES);
    else if (offset < high_watermark) add_file_range(it, partition, offset, maximum);
    put32(it->to.bytes + start - 4, (uint32_t)(it->to.count - start + it->file_count));
    return 1;
}

// MARK: What clients ask beforehand

// From version 3 on, the answer has compact arrays and tagged fields.
static void api_versions(struct writer *to, uint16_t version) {
    size_t count = sizeof offered_versions / sizeof offered_versions[0];
    add16(to, 0);
    if (version >= 3) add8(to, (uint8_t)(count + 1));
    else add32(to, (uint32_t)count);
    for (size_t i = 0; i < count; i++) {
        for (int field = 0; field < 3; field++) add16(to, (uint16_t)offered_versions[i][field]);
        if (version >= 3) add8(to, 0);
    }
    if (version >= 1) add32(to, 0);
    if (version >= 3) add8(to, 0);
}

// [topic], where null asks for all topics
static void metadata(struct exchange *it) {
    int32_t count = (int32_t)take32(it);
    check(count <= 1, "a request must name at most one topic");
    add32(&it->to, 0);
    add32(&it->to, 1);
    add_broker(&it->to);
    add16(&it->to, (uint16_t)-1);
    add_string(&it->to, "bare");
    add32(&it->to, BROKER_ID);
    add32(&it->to, count != 0);
    if (count == 0) return;
    add16(&it->to, 0);
    if (count < 0) add_string(&it->to, "bench");
    else echo_name(it);
    add8(&it->to, 0);
    add32(&it->to, partition_count);
    for (uint32_t index = 0; index < partition_count; index++) {
        // The partition, its leader, and the lists of its replicas and of those in sync.
        const uint32_t fields[] = {index, BROKER_ID, 1, BROKER_ID, 1, BROKER_ID};
        add16(&it->to, 0);
        for (size_t i = 0; i < sizeof fields / sizeof fields[0]; i++) add32(&it->to, fields[i]);
    }
}

// replica, isolation, [topic, [partition, timestamp]]; the answer is always the end of the log
static void list_offsets(struct exchange *it) {
    take(it, 4 + 1);
    add32(&it->to, 0);
    for (uint32_t left = echo_topic(it); left > 0; left--) {
        uint64_t end = echo_partition(it)->next_offset;
        take(it, 8);
        add64(&it->to, (uint64_t)-1);
        add64(&it->to, end);
    }
}

// group, generation, member, retention, [topic, [partition, offset, metadata]]; nothing is stored
static void offset_commit(struct exchange *it) {
    skip_string(it);
    take(it, 4);
    skip_string(it);
    take(it, 8);
    for (uint32_t left = echo_topic(it); left > 0; left--) {
        echo_partition(it);
        take(it, 8);
        skip_string(it);
    }
}

// All producers get the same id, because nobody checks their sequence numbers.
static void init_producer_id(struct writer *to) {
    add32(to, 0);
    add16(to, 0);
    add64(to, 1);
    add16(to, 0);
}

// key, version, correlation id, client id, and the fields of the API
// Returns false if the request has to wait. Its answer is then incomplete, and the caller discards it.
static int answer(struct exchange *it) {
    size_t start = it->to.count += 4;
    uint16_t key = get16(take(it, 2)), version = get16(take(it, 2));
    echo32(it);
    skip_string(it);
    switch (key) {
    case API_PRODUCE: produce(it); break;
    case API_FETCH: if (!fetch(it)) return 0; break;
    case API_API_VERSIONS: api_versions(&it->to, version); break;
    case API_METADATA: metadata(it); break;
    case API_LIST_OFFSETS: list_offsets(it); break;
    case API_OFFSET_COMMIT: offset_commit(it); break;
    case API_INIT_PRODUCER_ID: init_producer_id(&it->to); break;
    case API_FIND_COORDINATOR: add16(&it->to, 0); add_broker(&it->to); break;
    default: fail("a request of an API that is not offered");
    }
    put32(it->to.bytes + start - 4, (uint32_t)(it->to.count - start + it->file_count));
    return 1;
}

#endif
