// SPDX-License-Identifier: Apache-2.0
//
// The floor: what a produce and a fetch cost when nothing is left but the work itself. One thread with one epoll reads
// frames, checksums each batch, gives it its offset, stores it (bare_log.h) and answers (bare_requests.h). Frames and
// answers are those of a real broker. It validates no records, keeps no index, checks no sequence numbers and cannot
// recover, and it exits at any request that it does not expect.
//
//     bare-broker PORT DIR PARTITIONS BYTES [sync]
//
// BYTES are preallocated for each partition. With `sync`, a batch is durable before its producer gets an answer and
// before a reader sees it. The broker listens on 127.0.0.1, and prints `ready`.
#define _GNU_SOURCE
#include "bare_requests.h"

#include <arpa/inet.h>
#include <netinet/tcp.h>
#include <sys/epoll.h>
#include <sys/sendfile.h>
#include <sys/socket.h>

// One read brings at most this much, so that it is checksummed and written while it is still in the cache.
enum { READ_BYTES = 256 * KIB };
// Connections lie by their descriptors, which come after those of the partitions.
enum { CONNECTIONS_MAX = 1 << 14, EVENTS_MAX = 64 };
// The longest answer describes as many partitions as there can be descriptors, or has a chunk of the tail.
enum { ANSWER_BYTES_MAX = MIB, OUTPUT_BYTES = 2 * ANSWER_BYTES_MAX };

/// The output from `start` on waits until the journal's `group` is durable.
struct gate {
    uint64_t group;
    size_t start;
};

struct connection {
    int descriptor;
    int is_blocked;
    uint8_t *input;
    size_t input_count, input_capacity;
    uint8_t *output;
    size_t output_count;
    struct gate gates[GROUP_COUNT];
    // What is left to send of a fetched file range, after `output`.
    int file;
    off_t file_position;
    size_t file_count;
    // A fetch at the end of the log waits here, without a deadline: the load generator always produces more.
    uint8_t *parked;
    size_t parked_count;
};

static int poller;
static struct connection *connections[CONNECTIONS_MAX];
static int descriptor_max, parked_count;

/// Returns false if the request has to wait.
static int serve(struct connection *connection, uint8_t *frame, size_t count) {
    check(connection->output_count <= OUTPUT_BYTES - ANSWER_BYTES_MAX, "too many answers wait");
    check(connection->file_count == 0, "a request has overtaken a fetch");
    struct exchange it = {.next = frame, .end = frame + count, .to = {connection->output, connection->output_count}};
    if (!answer(&it)) return 0;
    struct gate *gate = &connection->gates[filling_group % GROUP_COUNT];
    if (it.awaits_journal && gate->group != filling_group) *gate = (struct gate){filling_group, connection->output_count};
    connection->output_count = it.to.count;
    connection->file = it.file;
    connection->file_position = it.file_position;
    connection->file_count = it.file_count;
    return 1;
}

static void serve_or_park(struct connection *connection, uint8_t *frame, size_t count) {
    check(connection->parked_count == 0, "a request has overtaken a fetch");
    if (serve(connection, frame, count)) return;
    connection->parked = realloc(connection->parked, count);
    memcpy(connection->parked, frame, count);
    connection->parked_count = count;
    parked_count += 1;
}

static void serve_parked(struct connection *connection) {
    if (connection->parked_count == 0 || !serve(connection, connection->parked, connection->parked_count)) return;
    connection->parked_count = 0;
    parked_count -= 1;
}

static void hang_up(struct connection *connection) {
    if (connection->parked_count > 0) parked_count -= 1;
    connections[connection->descriptor] = NULL;
    close(connection->descriptor);
    free(connection->input);
    free(connection->output);
    free(connection->parked);
    free(connection);
}

// How much the next read may bring: of a large frame exactly its rest, so that nothing behind it has to be moved.
static size_t room(struct connection *connection) {
    size_t frame = connection->input_count < 4 ? 0 : 4 + (size_t)get32(connection->input);
    if (frame > READ_BYTES) {
        if (frame > connection->input_capacity) {
            connection->input = realloc(connection->input, frame);
            check(connection->input != NULL, "no memory for a frame");
            connection->input_capacity = frame;
        }
        return frame - connection->input_count;
    }
    return READ_BYTES - connection->input_count;
}

// Reads once and serves every whole frame. Returns false when the peer is gone.
static int receive(struct connection *connection) {
    ssize_t count = recv(connection->descriptor, connection->input + connection->input_count, room(connection), 0);
    if (count < 0 && errno == EAGAIN) return 1;
    if (count <= 0) return 0;
    connection->input_count += (size_t)count;
    size_t done = 0;
    while (connection->input_count - done >= 4) {
        size_t size = get32(connection->input + done);
        if (connection->input_count - done < 4 + size) break;
        serve_or_park(connection, connection->input + done + 4, size);
        done += 4 + size;
    }
    write_staged();
    connection->input_count -= done;
    memmove(connection->input, connection->input + done, connection->input_count);
    return 1;
}

static void wait_for(struct connection *connection, int is_blocked) {
    if (connection->is_blocked == is_blocked) return;
    connection->is_blocked = is_blocked;
    struct epoll_event event = {.events = is_blocked ? EPOLLOUT : EPOLLIN, .data.fd = connection->descriptor};
    check(epoll_ctl(poller, EPOLL_CTL_MOD, connection->descriptor, &event) == 0, "epoll_ctl");
}

static size_t ready_count(const struct connection *connection) {
    for (uint64_t group = durable_group + 1; group <= filling_group; group++) {
        const struct gate *gate = &connection->gates[group % GROUP_COUNT];
        if (gate->group == group) return gate->start;
    }
    return connection->output_count;
}

static void drop_sent(struct connection *connection, size_t count) {
    connection->output_count -= count;
    memmove(connection->output, connection->output + count, connection->output_count);
    for (int i = 0; i < GROUP_COUNT; i++) connection->gates[i].start -= count;
}

// Sends what is ready. Returns false when the peer is gone.
static int transmit(struct connection *connection) {
    size_t count = ready_count(connection);
    if (count > 0) {
        int more = connection->file_count > 0 ? MSG_MORE : 0;
        ssize_t sent = send(connection->descriptor, connection->output, count, MSG_NOSIGNAL | more);
        if (sent < 0 && errno != EAGAIN) return 0;
        if (sent > 0) drop_sent(connection, (size_t)sent);
        if (sent < (ssize_t)count) { wait_for(connection, 1); return 1; }
    }
    while (connection->file_count > 0) {
        ssize_t sent = sendfile(connection->descriptor, connection->file, &connection->file_position,
                                connection->file_count);
        if (sent < 0 && errno != EAGAIN) return 0;
        if (sent < 0) { wait_for(connection, 1); return 1; }
        connection->file_count -= (size_t)sent;
    }
    wait_for(connection, 0);
    return 1;
}

static void watch(int descriptor) {
    struct epoll_event event = {.events = EPOLLIN, .data.fd = descriptor};
    check(epoll_ctl(poller, EPOLL_CTL_ADD, descriptor, &event) == 0, "epoll_ctl");
}

static void accept_one(int listener) {
    int descriptor = accept4(listener, NULL, NULL, SOCK_NONBLOCK | SOCK_CLOEXEC);
    check(descriptor >= 0 && descriptor < CONNECTIONS_MAX, "accept");
    int yes = 1;
    setsockopt(descriptor, IPPROTO_TCP, TCP_NODELAY, &yes, sizeof yes);
    struct connection *connection = calloc(1, sizeof *connection);
    connection->descriptor = descriptor;
    connection->input = malloc(READ_BYTES);
    connection->input_capacity = READ_BYTES;
    connection->output = malloc(OUTPUT_BYTES);
    connections[descriptor] = connection;
    if (descriptor > descriptor_max) descriptor_max = descriptor;
    watch(descriptor);
}

static int listen_on_port(void) {
    int listener = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0), yes = 1;
    setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &yes, sizeof yes);
    struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(port),
                                  .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
    check(bind(listener, (struct sockaddr *)&address, sizeof address) == 0, "bind");
    check(listen(listener, 4096) == 0, "listen");
    return listener;
}

// One round reads from everyone who has something, lets the journal advance, and answers everyone who need not wait.
static void round_of(struct epoll_event *events, int count, int listener) {
    for (int i = 0; i < count; i++) {
        struct connection *connection = connections[events[i].data.fd];
        if (events[i].data.fd == listener) accept_one(listener);
        else if (connection != NULL && events[i].events & ~EPOLLOUT && !receive(connection)) hang_up(connection);
    }
    uint64_t durable_before = durable_group;
    if (synchronizes) advance_journal();
    for (int i = 0; i < count; i++) {
        struct connection *connection = connections[events[i].data.fd];
        if (connection != NULL && !transmit(connection)) hang_up(connection);
    }
    if (parked_count == 0 && durable_group == durable_before) return;
    for (int descriptor = listener; descriptor <= descriptor_max; descriptor++) {
        struct connection *connection = connections[descriptor];
        if (connection == NULL) continue;
        serve_parked(connection);
        if (!transmit(connection)) hang_up(connection);
    }
}

int main(int count, char **arguments) {
    if (count < 5) { fprintf(stderr, "usage: %s PORT DIR PARTITIONS BYTES [sync]\n", arguments[0]); return 2; }
    partition_count = (uint32_t)atoi(arguments[3]);
    capacity = strtoull(arguments[4], NULL, 10);
    synchronizes = count > 5 && strcmp(arguments[5], "sync") == 0;
    port = (uint16_t)atoi(arguments[1]);
    check(partition_count < CONNECTIONS_MAX, "too many partitions");
    check(chdir(arguments[2]) == 0, arguments[2]);
    open_log();
    int listener = listen_on_port();
    poller = epoll_create1(EPOLL_CLOEXEC);
    watch(listener);
    if (has_ring) watch(ring.ring_fd);
    struct epoll_event events[EVENTS_MAX];
    puts("ready");
    fflush(stdout);
    for (;;) {
        int ready = epoll_wait(poller, events, EVENTS_MAX, -1);
        check(ready >= 0 || errno == EINTR, "epoll_wait");
        round_of(events, ready, listener);
    }
}
