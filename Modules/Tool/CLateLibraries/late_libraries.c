// SPDX-License-Identifier: Apache-2.0
// Loads libcurl and Kerberos at the tool's first call of them. They bring about 25 libraries, which most commands do
// not need. If the tool calls a function that is missing here, the linker makes it load that library at its start.
#include <dlfcn.h>
#include <stdint.h>
#include <stdio.h>
#include <unistd.h>

#pragma GCC visibility push(hidden)

// Each of these functions takes at most 13 integers or pointers, and returns at most one. On x86-64 and AArch64, Linux
// passes them all as words, to variadic functions too, and a function ignores the words that it does not expect.
typedef uintptr_t word;
typedef word (*function)(word, ...);

static function find(const char *library, const char *name) {
    void *handle = dlopen(library, RTLD_LAZY);
    void *found = handle ? dlsym(handle, name) : NULL;
    if (found) return (function)found;
    fprintf(stderr, "myelin: this command needs %s: %s\n", library, dlerror());
    _exit(1);
}

#define LATE(library, name) \
    __attribute__((no_sanitize("address", "undefined"))) word name( \
        word a, word b, word c, word d, word e, word f, word g, word h, word i, word j, word k, word l, word m) { \
        static _Atomic(function) found; \
        if (!found) found = find(library, #name); \
        return ((function)found)(a, b, c, d, e, f, g, h, i, j, k, l, m); \
    }
#define CURL(name) LATE("libcurl.so.4", curl_##name)
#define GSS(name) LATE("libgssapi_krb5.so.2", gss_##name)
#define KRB5(name) LATE("libkrb5.so.3", krb5_##name)

CURL(easy_cleanup) CURL(easy_getinfo) CURL(easy_init) CURL(easy_setopt) CURL(easy_strerror) CURL(free) CURL(getdate)
CURL(global_init) CURL(multi_add_handle) CURL(multi_cleanup) CURL(multi_info_read) CURL(multi_init) CURL(multi_perform)
CURL(multi_poll) CURL(multi_remove_handle) CURL(multi_setopt) CURL(multi_wakeup) CURL(slist_append) CURL(slist_free_all)
CURL(url) CURL(url_cleanup) CURL(url_get) CURL(url_set)

GSS(accept_sec_context) GSS(acquire_cred_from) GSS(delete_sec_context) GSS(display_name) GSS(display_status)
GSS(import_name) GSS(init_sec_context) GSS(inquire_context) GSS(release_buffer) GSS(release_cred) GSS(release_name)
GSS(unwrap) GSS(wrap)

KRB5(cc_destroy) KRB5(cc_resolve) KRB5(free_context) KRB5(free_default_realm) KRB5(get_default_realm) KRB5(init_context)

// A variable cannot be loaded late. These are object identifiers of RFC 1964, which the library compares by value.
typedef const struct {
    uint32_t length;
    const char *bytes;
} identifier;

identifier *const gss_mech_krb5 = &(identifier){9, "\x2a\x86\x48\x86\xf7\x12\x01\x02\x02"};
identifier *const GSS_KRB5_NT_PRINCIPAL_NAME = &(identifier){10, "\x2a\x86\x48\x86\xf7\x12\x01\x02\x02\x01"};
identifier *const GSS_C_NT_HOSTBASED_SERVICE = &(identifier){10, "\x2a\x86\x48\x86\xf7\x12\x01\x02\x01\x04"};
