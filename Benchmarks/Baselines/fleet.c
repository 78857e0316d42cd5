// SPDX-License-Identifier: Apache-2.0
//
// The load of production: clients that log in, ask for metadata, and write and read all partitions of a topic.
//
//     fleet port=N topic=NAME [authority=FILE user=NAME password=TEXT]
//           [writers=N bytes=N warmup=N value=BYTES batch=BYTES request=BYTES depth=N piece=BYTES idempotent=0|1]
//           [rate=BYTES] [busy=N] [readers=N lag=BATCHES] [bystander=TOPIC]
//
// With `authority` the connections use TLS, and with `user` they log in by SCRAM-SHA-512. Each client has a connection
// and a thread for each broker that leads a partition.
//
// The writers together send `warmup` and then `bytes`, with acks=all, to one partition after the other. A request has
// as many batches as fit into `request` bytes, each for another partition, and goes out in TLS records of `piece`
// bytes. `depth` requests are in flight. With `busy`, only that many of each broker's partitions are written.
// With `rate`, the writers spread the measured part evenly, so that together they send that many bytes a second. A
// request's latency counts from the moment it was due, even if the writer had to wait for earlier answers.
// Each reader reads all that the writers send, or without writers all that the topic holds, in a fetch session.
// With `lag` it begins that many batches before the end of each partition, and the writers need no warm-up.
// The bystander writes one small record at a time to its own topic, and notes its longest wait.
//
// After the warm-up the program prints `ready` and waits for a line. After the measured part it prints its report, one
// line of JSON, and keeps its connections until its input ends. Every error code is checked, and the offset of every
// batch that is read.
#define _GNU_SOURCE
#include "frames.h"
#include "histogram.h"
#include "options.h"
#include "session.h"

#include <pthread.h>
#include <signal.h>
#include <stdatomic.h>
#include <time.h>

enum { BATCH_FIRST_TIMESTAMP = 27, BATCH_MAX_TIMESTAMP = 35, BATCH_PRODUCER = 43, BATCH_EPOCH = 51,
       BATCH_SEQUENCE = 53 };
enum { BROKERS_MAX = 16, CLIENTS_MAX = 1024, TRIES_MAX = 3000, PAUSE_MICROSECONDS = 20000 };
// The defaults of Java's consumer.
enum { FETCH_BYTES = 50 << 20, FETCH_PARTITION_BYTES = 1 << 20, FETCH_WAIT_MILLISECONDS = 500 };
// The bystander outlasts the writers, because a server may put work off until it has answered them.
enum { BYSTANDER_PAUSE_MICROSECONDS = 2000, BYSTANDER_TAIL_MICROSECONDS = 200000 };
enum phase { WARM_UP, MEASURED, PHASE_COUNT };

static long port, writer_count, reader_count, bytes_wanted, warmup, value_bytes = 1024, batch_bytes = 16 << 10,
            request_bytes = 1 << 20, depth = 5, piece_bytes = 16 << 10, idempotent = 1, rate, busy, lag;
static const char *topic, *bystander_topic, *authority, *user, *password = "";

/// The partitions of a topic that one broker leads.
struct share {
    const char *topic;
    uint32_t broker, port, count, topic_partition_count;
    uint32_t *partitions;
    // By partition: where its log ended before the load.
    uint64_t *ends;
};

struct client {
    void (*work)(struct client *, enum phase);
    const struct share *share;
    struct session *session;
    struct writer frame;
    // By partition: a writer's next sequence number, a reader's next offset.
    uint64_t *positions;
    // Of batches, in the measured part.
    uint64_t bytes;

    // Writing: the batch, how many a request has, where the first begins, and the place in `share` of the next.
    struct batch batch;
    uint32_t width, turn;
    // The writers of one broker are numbered from 0.
    uint32_t number;
    size_t first_slot;
    uint64_t producer;
    uint16_t producer_epoch;
    uint64_t longest_wait;

    // Reading. `is_told` is by partition: whether the broker's session has the offset in `positions`.
    uint32_t fetch_session, fetch_epoch;
    uint8_t *is_told;
};

static struct client clients[CLIENTS_MAX];
static size_t client_count;
static struct batch batch;
static SSL_CTX *tls;
static pthread_barrier_t barrier;
static atomic_long unfinished_writers;
static struct histogram latencies;
static pthread_mutex_t latencies_lock = PTHREAD_MUTEX_INITIALIZER;

static uint64_t read_clock(clockid_t clock) {
    struct timespec time;
    clock_gettime(clock, &time);
    return (uint64_t)time.tv_sec * 1000000000u + (uint64_t)time.tv_nsec;
}

static struct session *open_logged_in(uint32_t broker_port) {
    struct session *session = open_session((uint16_t)broker_port, tls, (size_t)piece_bytes);
    if (user != NULL) log_in(session, user, password);
    return session;
}

// MARK: Before the load

/// Whether a request succeeded. Otherwise it waits for the next try, if the error is one of a new topic or cluster.
static int is_settled(const char *what, uint16_t code, int tries) {
    enum { UNKNOWN_PARTITION = 3, NO_LEADER = 5, NOT_LEADER = 6, LOADING = 14, NO_COORDINATOR = 15, NO_OFFSET = 78 };
    int is_passing = code == UNKNOWN_PARTITION || code == NO_LEADER || code == NOT_LEADER || code == LOADING
        || code == NO_COORDINATOR || code == NO_OFFSET;
    if (!is_passing || tries >= TRIES_MAX) refuse(what, code);
    if (code != 0) usleep(PAUSE_MICROSECONDS);
    return code == 0;
}

static uint16_t ask_leaders(struct session *session, const char *name, struct share *shares, uint32_t *count) {
    struct writer to = begin_frame(strlen(name), API_METADATA, VERSION_METADATA);
    add32(&to, 1);
    add_string(&to, name);
    add8(&to, 0);
    ask(session, to);
    skip(session, 4);
    *count = take32(session);
    insist(*count <= BROKERS_MAX, "too many brokers");
    for (uint32_t i = 0; i < *count; i++) {
        shares[i] = (struct share){.topic = name, .broker = take32(session)};
        skip_string(session);
        shares[i].port = take32(session);
        skip_string(session);
    }
    skip_string(session);
    skip(session, 4 + 4);
    uint16_t code = take16(session);
    skip_string(session);
    skip(session, 1);
    uint32_t partition_count = take32(session);
    for (uint32_t i = 0; i < *count; i++) {
        shares[i].topic_partition_count = partition_count;
        shares[i].partitions = zeroed(partition_count, sizeof(uint32_t));
        shares[i].ends = zeroed(partition_count, sizeof(uint64_t));
    }
    for (uint32_t i = 0; i < partition_count; i++) {
        uint16_t own_code = take16(session);
        uint32_t partition = take32(session), leader = take32(session), at = 0;
        insist(partition < partition_count, "the partitions have a gap");
        skip(session, 4 * (size_t)take32(session));
        skip(session, 4 * (size_t)take32(session));
        while (at < *count && shares[at].broker != leader) at++;
        if (at < *count) shares[at].partitions[shares[at].count++] = partition;
        if (code == 0) code = own_code == 0 && at == *count ? 5 : own_code;
    }
    end_answer(session);
    return code;
}

static uint32_t take_partition(struct session *session, const struct share *share) {
    uint32_t partition = take32(session);
    insist(partition < share->topic_partition_count, "an answer about a partition that does not exist");
    return partition;
}

static uint16_t ask_ends(struct session *session, struct share *share) {
    struct writer to = begin_frame(strlen(share->topic) + 12 * share->count, API_LIST_OFFSETS, VERSION_LIST_OFFSETS);
    add32(&to, (uint32_t)-1);
    add8(&to, 0);
    add32(&to, 1);
    add_string(&to, share->topic);
    add32(&to, share->count);
    for (uint32_t i = 0; i < share->count; i++) {
        add32(&to, share->partitions[i]);
        add64(&to, (uint64_t)-1);
    }
    ask(session, to);
    skip(session, 4);
    uint16_t code = 0;
    for (uint32_t topics = take32(session); topics > 0; topics--) {
        skip_string(session);
        for (uint32_t left = take32(session); left > 0; left--) {
            uint32_t partition = take_partition(session, share);
            uint16_t own_code = take16(session);
            if (code == 0) code = own_code;
            skip(session, 8);
            share->ends[partition] = take64(session);
        }
    }
    end_answer(session);
    return code;
}

/// Waits until every partition is served. Returns the number of brokers that lead any; `shares` begins with them.
static uint32_t find_shares(struct session *session, const char *name, struct share *shares) {
    uint32_t count, leading = 0;
    for (int tries = 0; !is_settled("metadata", ask_leaders(session, name, shares, &count), tries); tries++) {}
    for (uint32_t i = 0; i < count; i++) {
        if (shares[i].count == 0) continue;
        struct session *leader = open_logged_in(shares[i].port);
        for (int tries = 0; !is_settled("list offsets", ask_ends(leader, &shares[i]), tries); tries++) {}
        close_session(leader);
        shares[leading++] = shares[i];
    }
    return leading;
}

static uint16_t ask_producer_id(struct client *client) {
    struct writer to = begin_frame(0, API_INIT_PRODUCER_ID, VERSION_INIT_PRODUCER_ID);
    add16(&to, (uint16_t)-1);
    add32(&to, 60000);
    ask(client->session, to);
    skip(client->session, 4);
    uint16_t code = take16(client->session);
    client->producer = take64(client->session);
    client->producer_epoch = take16(client->session);
    end_answer(client->session);
    return code;
}

// MARK: Writing

static void prepare_writer(struct client *client, struct batch own, uint32_t width) {
    client->batch = own;
    client->width = width;
    client->producer = (uint64_t)-1;
    client->producer_epoch = (uint16_t)-1;
    for (int tries = 0; idempotent && !is_settled("producer id", ask_producer_id(client), tries); tries++) {}
    const char *name = client->share->topic;
    struct writer to = begin_frame(strlen(name) + width * (8 + own.count), API_PRODUCE, VERSION_PRODUCE);
    add16(&to, (uint16_t)-1);
    add16(&to, (uint16_t)-1);
    add32(&to, 30000);
    add32(&to, 1);
    add_string(&to, name);
    add32(&to, 0);
    client->first_slot = to.count;
    for (uint32_t i = 0; i < width; i++) {
        add32(&to, 0);
        add32(&to, (uint32_t)own.count);
        add_bytes(&to, own.bytes, own.count);
    }
    client->frame = to;
}

static uint32_t busy_count(const struct share *share) {
    return busy > 0 && busy < share->count ? (uint32_t)busy : share->count;
}

static void send_batches(struct client *client, uint32_t count) {
    uint64_t timestamp = read_clock(CLOCK_REALTIME) / 1000000;
    uint8_t *slot = client->frame.bytes + client->first_slot;
    put32(slot - 4, count);
    for (uint32_t i = 0; i < count; i++, slot += 8 + client->batch.count) {
        uint32_t partition = client->share->partitions[client->turn++ % busy_count(client->share)];
        uint8_t *at = slot + 8;
        put32(slot, partition);
        put64(at + BATCH_FIRST_TIMESTAMP, timestamp);
        put64(at + BATCH_MAX_TIMESTAMP, timestamp);
        put64(at + BATCH_PRODUCER, client->producer);
        put16(at + BATCH_EPOCH, client->producer_epoch);
        put32(at + BATCH_SEQUENCE, idempotent ? (uint32_t)client->positions[partition] : (uint32_t)-1);
        put32(at + BATCH_CHECKSUM, crc32c(at + BATCH_CHECKED, client->batch.count - BATCH_CHECKED));
        client->positions[partition] += client->batch.record_count;
    }
    client->frame.count = (size_t)(slot - client->frame.bytes);
    send_frame(client->session, client->frame);
}

/// Returns the number of batches that the next answer acknowledges.
static uint32_t receive_acknowledgements(struct session *session) {
    uint32_t count = 0;
    begin_answer(session);
    for (uint32_t topics = take32(session); topics > 0; topics--) {
        skip_string(session);
        for (uint32_t left = take32(session); left > 0; left--, count++) {
            skip(session, 4);
            refuse("produce", take16(session));
            skip(session, 8 + 8 + 8);
        }
    }
    insist(take32(session) == 0, "a writer was throttled");
    end_answer(session);
    return count;
}

/// The number of batches that one writer sends to one broker.
static uint64_t planned_batches(const struct share *share, enum phase phase) {
    uint64_t bytes = (uint64_t)(phase == WARM_UP ? warmup : bytes_wanted);
    return bytes / (uint64_t)writer_count / (uint64_t)batch_bytes * share->count / share->topic_partition_count;
}

/// The nanoseconds from the start until the request that begins with this batch is due. The writers take turns.
static uint64_t due_after(const struct client *client, enum phase phase, uint64_t batch_number) {
    if (rate == 0 || phase != MEASURED) return 0;
    double place = (double)batch_number + (double)(client->width * client->number) / (double)writer_count;
    return (uint64_t)(1e9 * (double)bytes_wanted / (double)rate * place / (double)planned_batches(client->share, phase));
}

static void record_latency(uint64_t due) {
    uint64_t latency = read_clock(CLOCK_MONOTONIC) - due;
    pthread_mutex_lock(&latencies_lock);
    record(&latencies, latency);
    pthread_mutex_unlock(&latencies_lock);
}

static void write_all(struct client *client, enum phase phase) {
    struct session *session = client->session;
    uint64_t planned = planned_batches(client->share, phase), sent = 0, acknowledged = 0;
    uint64_t began = read_clock(CLOCK_MONOTONIC);
    while (sent < planned || session->answered != session->sent) {
        int may_send = sent < planned && session->sent - session->answered < depth;
        uint64_t due = began + due_after(client, phase, sent), time = read_clock(CLOCK_MONOTONIC);
        if (may_send && due <= time) {
            uint32_t count = planned - sent < client->width ? (uint32_t)(planned - sent) : client->width;
            send_batches(client, count);
            sent += count;
        } else if (!may_send || await_answer(session, due - time)) {
            due = began + due_after(client, phase, acknowledged);
            acknowledged += receive_acknowledgements(session);
            if (rate > 0 && phase == MEASURED) record_latency(due);
        }
    }
    insist(acknowledged == planned, "not every batch was acknowledged once");
    client->bytes = planned * client->batch.count;
    if (phase == MEASURED) unfinished_writers--;
}

static void write_one(struct client *client) {
    uint64_t began = read_clock(CLOCK_MONOTONIC);
    send_batches(client, 1);
    insist(receive_acknowledgements(client->session) == 1, "not every batch was acknowledged once");
    uint64_t wait = read_clock(CLOCK_MONOTONIC) - began;
    if (wait > client->longest_wait) client->longest_wait = wait;
    usleep(BYSTANDER_PAUSE_MICROSECONDS);
}

static void stand_by(struct client *client, enum phase phase) {
    if (phase == WARM_UP) {
        for (uint32_t i = 0; i < 2 * client->share->count; i++) write_one(client);
        client->longest_wait = 0;
        return;
    }
    while (unfinished_writers > 0) write_one(client);
    uint64_t end = read_clock(CLOCK_MONOTONIC) + BYSTANDER_TAIL_MICROSECONDS * 1000u;
    while (read_clock(CLOCK_MONOTONIC) < end) write_one(client);
}

// MARK: Reading

static void send_fetch(struct client *client) {
    const struct share *share = client->share;
    struct writer to = begin_frame(strlen(share->topic) + 28 * share->count, API_FETCH, VERSION_FETCH);
    add32(&to, (uint32_t)-1);
    add32(&to, FETCH_WAIT_MILLISECONDS);
    add32(&to, 1);
    add32(&to, FETCH_BYTES);
    add8(&to, 0);
    add32(&to, client->fetch_session);
    add32(&to, client->fetch_epoch);
    size_t topics_position = to.count;
    add32(&to, 1);
    add_string(&to, share->topic);
    size_t count_position = to.count;
    add32(&to, 0);
    uint32_t count = 0;
    for (uint32_t i = 0; i < share->count; i++) {
        uint32_t partition = share->partitions[i];
        if (client->fetch_session != 0 && client->is_told[partition]) continue;
        client->is_told[partition] = 1;
        add32(&to, partition);
        add32(&to, (uint32_t)-1);
        add64(&to, client->positions[partition]);
        add64(&to, (uint64_t)-1);
        add32(&to, FETCH_PARTITION_BYTES);
        count++;
    }
    put32(to.bytes + count_position, count);
    if (count == 0) {
        to.count = topics_position;
        add32(&to, 0);
    }
    add32(&to, 0);
    add_string(&to, "");
    ask(client->session, to);
}

/// Returns the number of records in the whole batches of one partition. The last batch may be cut off.
static uint64_t receive_batches(struct client *client, uint32_t partition) {
    struct session *session = client->session;
    uint64_t first = client->positions[partition];
    int32_t length = (int32_t)take32(session);
    size_t left = length < 0 ? 0 : (size_t)length;
    while (left >= BATCH_HEADER) {
        const uint8_t *head = take(session, BATCH_HEADER);
        size_t size = get32(head + BATCH_LENGTH) + BATCH_LENGTH + 4;
        insist(get64(head) == client->positions[partition] && size >= BATCH_HEADER, "not the batch that was asked for");
        left -= BATCH_HEADER;
        if (size - BATCH_HEADER > left) break;
        client->positions[partition] += get32(head + BATCH_LAST_OFFSET_DELTA) + 1;
        client->is_told[partition] = 0;
        client->bytes += size;
        skip(session, size - BATCH_HEADER);
        left -= size - BATCH_HEADER;
    }
    skip(session, left);
    return client->positions[partition] - first;
}

/// Returns the number of records that one fetch brings.
static uint64_t fetch(struct client *client) {
    struct session *session = client->session;
    uint64_t records = 0;
    send_fetch(client);
    insist(take32(session) == 0, "a reader was throttled");
    refuse("fetch", take16(session));
    client->fetch_session = take32(session);
    client->fetch_epoch = client->fetch_session == 0 ? 0 : client->fetch_epoch + 1;
    for (uint32_t topics = take32(session); topics > 0; topics--) {
        skip_string(session);
        for (uint32_t left = take32(session); left > 0; left--) {
            uint32_t partition = take_partition(session, client->share);
            refuse("fetch", take16(session));
            skip(session, 8 + 8 + 8);
            insist((int32_t)take32(session) <= 0, "there are aborted transactions");
            skip(session, 4);
            records += receive_batches(client, partition);
        }
    }
    end_answer(session);
    return records;
}

static uint64_t planned_records(const struct share *share, enum phase phase) {
    uint64_t backlog = phase == MEASURED ? (uint64_t)lag * share->count : 0;
    if (writer_count > 0) return (planned_batches(share, phase) * (uint64_t)writer_count + backlog) * batch.record_count;
    uint64_t records = 0;
    for (uint32_t i = 0; phase == MEASURED && i < share->count; i++) records += share->ends[share->partitions[i]];
    return records;
}

static void read_all(struct client *client, enum phase phase) {
    uint64_t planned = planned_records(client->share, phase), records = 0, last = read_clock(CLOCK_MONOTONIC);
    client->bytes = 0;
    while (records < planned) {
        uint64_t count = fetch(client), time = read_clock(CLOCK_MONOTONIC);
        if (count > 0) last = time;
        insist(time - last < SILENCE_SECONDS * 1000000000ul, "records are missing");
        records += count;
    }
    insist(records == planned, "more records were read than written");
}

// MARK: The run

static struct client *add_client(const struct share *share, void (*work)(struct client *, enum phase)) {
    insist(client_count < CLIENTS_MAX, "too many connections");
    struct client *client = &clients[client_count++];
    *client = (struct client){
        .work = work, .share = share, .session = open_logged_in(share->port),
        .positions = zeroed(share->topic_partition_count, sizeof(uint64_t))};
    return client;
}

static void add_writer(const struct share *share, uint32_t number) {
    struct client *client = add_client(share, write_all);
    uint32_t fitting = request_bytes < batch_bytes ? 1 : (uint32_t)(request_bytes / batch_bytes);
    prepare_writer(client, batch, fitting < busy_count(share) ? fitting : busy_count(share));
    client->number = number;
    client->turn = number * share->count / (uint32_t)writer_count;
    unfinished_writers++;
}

static void add_reader(const struct share *share) {
    struct client *client = add_client(share, read_all);
    client->is_told = zeroed(share->topic_partition_count, 1);
    for (uint32_t i = 0; writer_count > 0 && i < share->count; i++) {
        uint64_t end = share->ends[share->partitions[i]], backlog = (uint64_t)lag * batch.record_count;
        insist(backlog <= end, "a partition has fewer batches than the lag");
        client->positions[share->partitions[i]] = end - backlog;
    }
}

static void add_clients(void) {
    static struct share shares[BROKERS_MAX], quiet_shares[BROKERS_MAX];
    struct session *session = open_logged_in((uint32_t)port);
    for (uint32_t i = 0, count = find_shares(session, topic, shares); i < count; i++) {
        for (uint32_t number = 0; number < writer_count; number++) add_writer(&shares[i], number);
        for (uint32_t number = 0; number < reader_count; number++) add_reader(&shares[i]);
    }
    for (uint32_t i = 0, count = bystander_topic ? find_shares(session, bystander_topic, quiet_shares) : 0; i < count; i++) {
        prepare_writer(add_client(&quiet_shares[i], stand_by), make_batch(NULL, 1, 1, 0), 1);
    }
    close_session(session);
}

static void *serve(void *argument) {
    struct client *client = argument;
    for (enum phase phase = WARM_UP; phase < PHASE_COUNT; phase++) {
        pthread_barrier_wait(&barrier);
        client->work(client, phase);
        pthread_barrier_wait(&barrier);
    }
    return NULL;
}

static void run_phase(void) {
    pthread_barrier_wait(&barrier);
    pthread_barrier_wait(&barrier);
}

static void report(uint64_t nanoseconds, uint64_t own_nanoseconds) {
    uint64_t written = 0, read = 0, longest_wait = 0;
    for (const struct client *client = clients; client < clients + client_count; client++) {
        *(client->work == read_all ? &read : &written) += client->bytes;
        if (client->longest_wait > longest_wait) longest_wait = client->longest_wait;
    }
    printf("{\"written\": %lu, \"read\": %lu, \"seconds\": %.6f, \"ownProcessorSeconds\": %.6f, "
           "\"longestWaitSeconds\": %.6f, \"p50Seconds\": %.6f, \"p99Seconds\": %.6f}\n",
           written, read, (double)nanoseconds / 1e9, (double)own_nanoseconds / 1e9, (double)longest_wait / 1e9,
           (double)percentile(&latencies, 0.5) / 1e9, (double)percentile(&latencies, 0.99) / 1e9);
}

static const struct known_option options[] = {
    {"port", &port, NULL}, {"writers", &writer_count, NULL}, {"readers", &reader_count, NULL},
    {"bytes", &bytes_wanted, NULL}, {"warmup", &warmup, NULL}, {"value", &value_bytes, NULL},
    {"batch", &batch_bytes, NULL}, {"request", &request_bytes, NULL}, {"depth", &depth, NULL},
    {"piece", &piece_bytes, NULL}, {"idempotent", &idempotent, NULL}, {"busy", &busy, NULL}, {"lag", &lag, NULL},
    {"rate", &rate, NULL}, {"topic", NULL, &topic}, {"bystander", NULL, &bystander_topic}, {"authority", NULL, &authority},
    {"user", NULL, &user}, {"password", NULL, &password},
    {NULL, NULL, NULL},
};

int main(int count, char **arguments) {
    set_options(options, count - 1, arguments + 1);
    if (port == 0 || topic == NULL || depth <= 0 || piece_bytes <= 0 || batch_bytes <= 0) {
        fprintf(stderr, "usage: %s port=N topic=NAME [NAME=VALUE...]; depth, piece and batch are above 0\n", arguments[0]);
        return 2;
    }
    signal(SIGPIPE, SIG_IGN);
    setlinebuf(stdout);
    if (authority != NULL) tls = make_tls(authority);
    batch = make_batch(NULL, (size_t)value_bytes, (size_t)batch_bytes, 0);
    add_clients();
    pthread_barrier_init(&barrier, NULL, (unsigned)client_count + 1);
    for (size_t i = 0; i < client_count; i++) {
        pthread_t thread;
        insist(pthread_create(&thread, NULL, serve, &clients[i]) == 0, "no thread for a client");
    }
    run_phase();
    puts("ready");
    getchar();
    uint64_t began = read_clock(CLOCK_MONOTONIC), own_began = read_clock(CLOCK_PROCESS_CPUTIME_ID);
    run_phase();
    report(read_clock(CLOCK_MONOTONIC) - began, read_clock(CLOCK_PROCESS_CPUTIME_ID) - own_began);
    while (getchar() != EOF) {}
    return 0;
}
