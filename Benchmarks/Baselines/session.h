// SPDX-License-Identifier: Apache-2.0
#ifndef MYELIN_BENCHMARKS_SESSION_H
#define MYELIN_BENCHMARKS_SESSION_H

#include "frames.h"

#include <arpa/inet.h>
#include <netinet/tcp.h>
#include <openssl/err.h>
#include <openssl/hmac.h>
#include <openssl/rand.h>
#include <openssl/ssl.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

// A blocking connection to a broker on loopback, with TLS and a login if wanted. An answer is read field by field
// through a small buffer, so that one of 50 MiB does not push the server's data out of the processor's cache.

enum { API_SASL_HANDSHAKE = 17, API_SASL_AUTHENTICATE = 36, VERSION_SASL_HANDSHAKE = 1, VERSION_SASL_AUTHENTICATE = 0 };
enum { SESSION_BUFFER_BYTES = 128 << 10, SILENCE_SECONDS = 60, SCRAM_TEXT_BYTES = 1024, SCRAM_KEY_BYTES = 64 };

struct session {
    int descriptor;
    SSL *tls;
    size_t piece_bytes;
    uint32_t sent, answered;
    // What is left of the current answer, and which part of `input` is not yet taken.
    size_t unread, start, end;
    uint8_t input[SESSION_BUFFER_BYTES];
};

/// Like `check`, for a failure about which errno says nothing.
static inline void insist(int good, const char *what) {
    if (good) return;
    ERR_print_errors_fp(stderr);
    errno = 0;
    fail(what);
}

static inline void refuse(const char *what, uint16_t code) {
    if (code == 0) return;
    fprintf(stderr, "%s: error code %d\n", what, (int16_t)code);
    exit(1);
}

static inline void *zeroed(size_t count, size_t size) {
    void *memory = calloc(count + 1, size);
    check(memory != NULL, "no memory");
    return memory;
}

// MARK: Connecting

static inline SSL_CTX *make_tls(const char *authority) {
    SSL_CTX *context = SSL_CTX_new(TLS_client_method());
    insist(context != NULL && SSL_CTX_load_verify_locations(context, authority, NULL) == 1, authority);
    SSL_CTX_set_verify(context, SSL_VERIFY_PEER, NULL);
    SSL_CTX_set_read_ahead(context, 1);
    SSL_CTX_set_default_read_buffer_len(context, SESSION_BUFFER_BYTES);
    return context;
}

/// `tls` is NULL for plaintext. A TLS record carries at most `piece_bytes`; many records share a system call.
static inline struct session *open_session(uint16_t port, SSL_CTX *tls, size_t piece_bytes) {
    struct session *session = calloc(1, sizeof *session);
    check(session != NULL, "no memory");
    int descriptor = session->descriptor = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0), yes = 1;
    struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(port),
                                  .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
    check(connect(descriptor, (struct sockaddr *)&address, sizeof address) == 0, "connect");
    struct timeval silence = {.tv_sec = SILENCE_SECONDS};
    setsockopt(descriptor, IPPROTO_TCP, TCP_NODELAY, &yes, sizeof yes);
    setsockopt(descriptor, SOL_SOCKET, SO_RCVTIMEO, &silence, sizeof silence);
    setsockopt(descriptor, SOL_SOCKET, SO_SNDTIMEO, &silence, sizeof silence);
    if (tls == NULL) return session;
    session->piece_bytes = piece_bytes;
    session->tls = SSL_new(tls);
    BIO *output = BIO_new(BIO_f_buffer());
    insist(session->tls != NULL && output != NULL && BIO_set_write_buffer_size(output, SESSION_BUFFER_BYTES) == 1,
           "no memory for TLS");
    SSL_set_bio(session->tls, BIO_new_socket(descriptor, BIO_NOCLOSE),
                BIO_push(output, BIO_new_socket(descriptor, BIO_NOCLOSE)));
    insist(SSL_connect(session->tls) == 1, "the TLS handshake failed");
    return session;
}

static inline void close_session(struct session *session) {
    SSL_free(session->tls);
    close(session->descriptor);
    free(session);
}

// MARK: Requests and answers

static inline void send_frame(struct session *session, struct writer frame) {
    end_frame(&frame);
    put32(frame.bytes + FRAME_CORRELATION, session->sent++);
    for (size_t done = 0; done < frame.count;) {
        size_t left = frame.count - done;
        ssize_t count = session->tls == NULL
            ? send(session->descriptor, frame.bytes + done, left, 0)
            : SSL_write(session->tls, frame.bytes + done, (int)(left < session->piece_bytes ? left : session->piece_bytes));
        check(count > 0, "send");
        done += (size_t)count;
    }
    if (session->tls != NULL) check(BIO_flush(SSL_get_wbio(session->tls)) == 1, "send");
}

static inline void receive_more(struct session *session) {
    session->end -= session->start;
    memmove(session->input, session->input + session->start, session->end);
    session->start = 0;
    uint8_t *target = session->input + session->end;
    size_t room = SESSION_BUFFER_BYTES - session->end;
    ssize_t count = session->tls == NULL ? recv(session->descriptor, target, room, 0)
                                         : SSL_read(session->tls, target, (int)room);
    insist(count > 0, "the broker hung up, or has been silent for too long");
    session->end += (size_t)count;
}

/// The next bytes of the answer, valid until more are taken or skipped.
static inline const uint8_t *take(struct session *session, size_t count) {
    insist(count <= session->unread, "an answer is too short");
    while (session->end - session->start < count) receive_more(session);
    session->unread -= count;
    session->start += count;
    return session->input + session->start - count;
}

static inline void skip(struct session *session, size_t count) {
    while (count > 0) {
        if (session->start == session->end) receive_more(session);
        size_t there = session->end - session->start, step = count < there ? count : there;
        take(session, step);
        count -= step;
    }
}

static inline uint16_t take16(struct session *session) { return get16(take(session, 2)); }
static inline uint32_t take32(struct session *session) { return get32(take(session, 4)); }
static inline uint64_t take64(struct session *session) { return get64(take(session, 8)); }

static inline void skip_string(struct session *session) {
    int16_t count = (int16_t)take16(session);
    if (count > 0) skip(session, (size_t)count);
}

/// Returns whether the next answer has begun to arrive within that time.
static inline int await_answer(struct session *session, uint64_t nanoseconds) {
    if (session->start < session->end || (session->tls != NULL && SSL_has_pending(session->tls))) return 1;
    struct timespec timeout = {.tv_sec = (time_t)(nanoseconds / 1000000000u), .tv_nsec = (long)(nanoseconds % 1000000000u)};
    return ppoll(&(struct pollfd){.fd = session->descriptor, .events = POLLIN}, 1, &timeout, NULL) > 0;
}

static inline void begin_answer(struct session *session) {
    session->unread = 4;
    size_t size = take32(session);
    session->unread = size;
    insist(take32(session) == session->answered++, "an answer came out of order");
}

static inline void end_answer(struct session *session) { insist(session->unread == 0, "an answer is too long"); }

/// Sends and frees a frame, and begins its answer.
static inline void ask(struct session *session, struct writer frame) {
    send_frame(session, frame);
    free(frame.bytes);
    begin_answer(session);
}

// MARK: SCRAM-SHA-512 (RFC 5802)

static inline void authenticate(struct session *session, const char *message, char reply[SCRAM_TEXT_BYTES]) {
    struct writer to = begin_frame(strlen(message), API_SASL_AUTHENTICATE, VERSION_SASL_AUTHENTICATE);
    add32(&to, (uint32_t)strlen(message));
    add_bytes(&to, message, strlen(message));
    ask(session, to);
    refuse("login", take16(session));
    skip_string(session);
    size_t count = take32(session);
    insist(count < SCRAM_TEXT_BYTES, "too long a SCRAM message");
    memcpy(reply, take(session, count), count);
    reply[count] = 0;
    end_answer(session);
}

static inline void sign(const uint8_t *key, const char *text, uint8_t *signature) {
    HMAC(EVP_sha512(), key, SCRAM_KEY_BYTES, (const uint8_t *)text, strlen(text), signature, NULL);
}

/// The server's signature is not checked: a benchmark starts its servers itself.
static inline void log_in(struct session *session, const char *user, const char *password) {
    struct writer to = begin_frame(0, API_SASL_HANDSHAKE, VERSION_SASL_HANDSHAKE);
    add_string(&to, "SCRAM-SHA-512");
    ask(session, to);
    refuse("SASL handshake", take16(session));
    skip(session, session->unread);

    char first[SCRAM_TEXT_BYTES], challenge[SCRAM_TEXT_BYTES], nonce[256], salt_text[256];
    uint64_t chance[2];
    insist(RAND_bytes((uint8_t *)chance, sizeof chance) == 1, "no random bytes");
    snprintf(first, sizeof first, "n,,n=%s,r=%016lx%016lx", user, chance[0], chance[1]);
    authenticate(session, first, challenge);
    int iterations;
    insist(sscanf(challenge, "r=%255[^,],s=%255[^,],i=%d", nonce, salt_text, &iterations) == 3, "no SCRAM challenge");

    uint8_t salt[256], salted[SCRAM_KEY_BYTES], key[SCRAM_KEY_BYTES], stored[SCRAM_KEY_BYTES], proof[SCRAM_KEY_BYTES];
    int salt_count = EVP_DecodeBlock(salt, (const uint8_t *)salt_text, (int)strlen(salt_text));
    // OpenSSL counts the padding as bytes.
    salt_count -= (int)(strlen(salt_text) - strcspn(salt_text, "="));
    insist(salt_count > 0 && PKCS5_PBKDF2_HMAC(password, -1, salt, salt_count, iterations, EVP_sha512(),
                                               SCRAM_KEY_BYTES, salted) == 1, "a SCRAM challenge that cannot be met");
    sign(salted, "Client Key", key);
    SHA512(key, SCRAM_KEY_BYTES, stored);

    char text[3 * SCRAM_TEXT_BYTES], proof_text[2 * SCRAM_KEY_BYTES];
    snprintf(text, sizeof text, "%s,%s,c=biws,r=%s", first + strlen("n,,"), challenge, nonce);
    sign(stored, text, proof);
    for (int i = 0; i < SCRAM_KEY_BYTES; i++) proof[i] ^= key[i];
    EVP_EncodeBlock((uint8_t *)proof_text, proof, SCRAM_KEY_BYTES);
    snprintf(text, sizeof text, "c=biws,r=%s,p=%s", nonce, proof_text);
    authenticate(session, text, challenge);
}

#endif
