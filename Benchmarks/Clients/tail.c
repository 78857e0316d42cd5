// SPDX-License-Identifier: Apache-2.0
// A librdkafka producer that sends single records at a steady rate, and a consumer that waits for them.
//
//     tail BOOTSTRAP TOPIC PARTITIONS RECORD_BYTES RATE SECONDS PID...
//
// The topic must be empty. Records go round-robin to its partitions with acks=all, linger.ms=0 and without Nagle's
// algorithm; each carries the time at which it was due. Measuring starts half a second after the consumer has read a
// first record from every partition, and lasts SECONDS. Prints one line of JSON: the number of records, the processor
// time of the processes PID, and percentiles of the microseconds from when a record was due until it was read. `late`
// is the p99 until the producer's thread woke up to send it. That time is lost before any broker sees the record.
#include <errno.h>
#include <inttypes.h>
#include <librdkafka/rdkafka.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <time.h>

#include "../Baselines/histogram.h"

enum { NANOSECONDS = 1000000000, SILENCE_MILLISECONDS = 30000, FIRST_PID = 7 };

static uint64_t partition_count, record_bytes, rate, warmup_count, measured_count;
static rd_kafka_topic_t *produced;
static char *value;
static struct histogram latencies, delays;

static void fail(const char *what, const char *why) {
    fprintf(stderr, "%s: %s\n", what, why);
    _Exit(1);
}

static uint64_t read_clock(clockid_t clock) {
    struct timespec time;
    if (clock_gettime(clock, &time) != 0) fail("clock_gettime", strerror(errno));
    return (uint64_t)time.tv_sec * NANOSECONDS + (uint64_t)time.tv_nsec;
}

/// `pids` ends with NULL.
static uint64_t processor_nanoseconds(char **pids) {
    uint64_t sum = 0;
    for (; *pids != NULL; pids++) {
        clockid_t clock;
        if (clock_getcpuclockid(atoi(*pids), &clock) != 0) fail(*pids, "no such process");
        sum += read_clock(clock);
    }
    return sum;
}

static rd_kafka_t *connect_to(const char *bootstrap, rd_kafka_type_t type) {
    const char *settings[][2] = {
        {"bootstrap.servers", bootstrap}, {"socket.nagle.disable", "true"}, {"log_level", "3"},
        {"acks", "all"}, {"linger.ms", "0"},
    };
    // The last two are for producers only.
    size_t count = sizeof settings / sizeof settings[0] - (type == RD_KAFKA_PRODUCER ? 0 : 2);
    rd_kafka_conf_t *configuration = rd_kafka_conf_new();
    char error[256];
    for (size_t i = 0; i < count; i++) {
        if (rd_kafka_conf_set(configuration, settings[i][0], settings[i][1], error, sizeof error) != RD_KAFKA_CONF_OK) {
            fail(settings[i][0], error);
        }
    }
    rd_kafka_t *client = rd_kafka_new(type, configuration, error, sizeof error);
    if (client == NULL) fail("rd_kafka_new", error);
    return client;
}

static void send_record(uint64_t number, uint64_t due) {
    memcpy(value, &due, sizeof due);
    int32_t partition = (int32_t)(number % partition_count);
    if (rd_kafka_produce(produced, partition, RD_KAFKA_MSG_F_COPY, value, record_bytes, NULL, 0, NULL) != 0) {
        fail("produce", rd_kafka_err2str(rd_kafka_last_error()));
    }
}

/// Sleeps between records, so that the servers have the processors. Records of the warm-up carry 0 as their time.
static void *pace(void *unused) {
    prctl(PR_SET_TIMERSLACK, 1);
    uint64_t began = read_clock(CLOCK_MONOTONIC);
    for (uint64_t sent = 0; sent < warmup_count + measured_count; sent++) {
        uint64_t due = began + sent * NANOSECONDS / rate;
        struct timespec time = {.tv_sec = (time_t)(due / NANOSECONDS), .tv_nsec = (long)(due % NANOSECONDS)};
        while (clock_nanosleep(CLOCK_MONOTONIC, TIMER_ABSTIME, &time, NULL) == EINTR) {}
        if (sent >= warmup_count) record(&delays, read_clock(CLOCK_MONOTONIC) - due);
        send_record(sent, sent < warmup_count ? 0 : due);
    }
    return unused;
}

static void consume(rd_kafka_queue_t *queue, uint64_t count) {
    for (; count > 0; count--) {
        rd_kafka_message_t *message = rd_kafka_consume_queue(queue, SILENCE_MILLISECONDS);
        if (message == NULL) fail("consume", "no record has arrived for too long");
        if (message->err) fail("consume", rd_kafka_message_errstr(message));
        if (message->len != record_bytes) fail("consume", "a record of another size");
        uint64_t due;
        memcpy(&due, message->payload, sizeof due);
        if (due != 0) record(&latencies, read_clock(CLOCK_MONOTONIC) - due);
        rd_kafka_message_destroy(message);
    }
}

int main(int count, char **arguments) {
    if (count <= FIRST_PID) fail("usage", "tail BOOTSTRAP TOPIC PARTITIONS RECORD_BYTES RATE SECONDS PID...");
    partition_count = strtoull(arguments[3], NULL, 10);
    record_bytes = strtoull(arguments[4], NULL, 10);
    rate = strtoull(arguments[5], NULL, 10);
    warmup_count = rate / 2;
    measured_count = rate * strtoull(arguments[6], NULL, 10);
    if (partition_count == 0 || measured_count == 0 || record_bytes < sizeof(uint64_t)) {
        fail("usage", "PARTITIONS, RATE and SECONDS must be at least 1, RECORD_BYTES at least 8");
    }
    value = calloc(1, record_bytes);
    produced = rd_kafka_topic_new(connect_to(arguments[1], RD_KAFKA_PRODUCER), arguments[2], NULL);
    rd_kafka_t *consumer = connect_to(arguments[1], RD_KAFKA_CONSUMER);
    rd_kafka_topic_t *consumed = rd_kafka_topic_new(consumer, arguments[2], NULL);
    rd_kafka_queue_t *queue = rd_kafka_queue_new(consumer);
    for (uint64_t partition = 0; partition < partition_count; partition++) {
        if (rd_kafka_consume_start_queue(consumed, (int32_t)partition, 0, queue) != 0) {
            fail("consume", rd_kafka_err2str(rd_kafka_last_error()));
        }
        send_record(partition, 0);
    }
    consume(queue, partition_count);

    pthread_t pacer;
    if (pthread_create(&pacer, NULL, pace, NULL) != 0) fail("pthread_create", "no thread for the producer");
    consume(queue, warmup_count);
    uint64_t before = processor_nanoseconds(arguments + FIRST_PID);
    consume(queue, measured_count);
    uint64_t spent = processor_nanoseconds(arguments + FIRST_PID) - before;
    pthread_join(pacer, NULL);
    printf("{\"records\": %" PRIu64 ", \"processorSeconds\": %.6f, \"p50\": %.1f, \"p99\": %.1f, \"late\": %.1f}\n",
           measured_count, (double)spent / NANOSECONDS, (double)percentile(&latencies, 0.5) / 1e3,
           (double)percentile(&latencies, 0.99) / 1e3, (double)percentile(&delays, 0.99) / 1e3);
    // The clients' threads still run, so the exit handlers of their libraries must not.
    fflush(stdout);
    _Exit(0);
}
