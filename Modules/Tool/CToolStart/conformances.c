// SPDX-License-Identifier: Apache-2.0
// On Linux, the Swift runtime reads all 20,000 conformance records of the tool whenever it first meets a pair of a type
// and a protocol. That took a third of a short command. This index answers for the plain conformances of structs and
// enums, and leaves every other question to the runtime.
//
// `infra/local/swiftc` directs the runtime's calls here when it links the runtime into the tool, which then has no
// other records. The layouts are those of Swift's stable ABI: include/swift/ABI/Metadata.h and MetadataValues.h.
#include <pthread.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdlib.h>

// Each pointer is a distance from its own address.
typedef struct {
    int32_t protocol, type, witnesses;
    uint32_t flags;
} conformance;

typedef struct {
    uintptr_t kind;
    const uint32_t *descriptor;
} value_metadata;

enum {
    kind_struct = 0x200,
    kind_optional = 0x202,
    kind_existential = 0x303,
    descriptor_is_unique = 1 << 6,
    type_is_indirect = 1 << 3,
    type_is_objective_c = 3 << 4,
    // Retroactive, with resilient witnesses, or with a generic table. Other flags mean conditions or an actor.
    plain_flags = type_is_indirect | 1 << 6 | 1 << 16 | 1 << 17,
};

extern const int32_t __start_swift5_protocol_conformances[], __stop_swift5_protocol_conformances[];
extern const char error_protocol[] __asm__("$ss5ErrorMp");
const void *swift_getWitnessTable(const conformance *, const value_metadata *, const void *const *conditions);

static const int32_t *const records = __start_swift5_protocol_conformances;
// A hash table of the records' positions, counted from 1. Null if there is no memory for it.
static uint32_t *slots;
static size_t slot_mask;

static const void *target(const int32_t *field, int32_t distance, bool is_indirect) {
    const void *address = (const char *)field + distance;
    return is_indirect ? *(const void *const *)address : address;
}

static const conformance *record(size_t position) {
    return target(&records[position - 1], records[position - 1], false);
}

static const void *protocol_of(const conformance *one) {
    return target(&one->protocol, one->protocol & ~1, one->protocol & 1);
}

static const void *type_of(const conformance *one) {
    return target(&one->type, one->type, one->flags & type_is_indirect);
}

static size_t first_slot(const void *type, const void *protocol) {
    return ((uintptr_t)type * 31 + (uintptr_t)protocol) * UINT64_C(0x9e3779b97f4a7c15) >> 32 & slot_mask;
}

static void build_index(void) {
    size_t count = __stop_swift5_protocol_conformances - records, slot_count = 1;
    while (slot_count < 2 * count) slot_count *= 2;
    slot_mask = slot_count - 1;
    slots = calloc(slot_count, sizeof *slots);
    for (size_t position = 1; slots && position <= count; position++) {
        if (!records[position - 1]) continue;
        const conformance *one = record(position);
        if (one->flags & type_is_objective_c) continue;
        size_t slot = first_slot(type_of(one), protocol_of(one));
        while (slots[slot]) slot = (slot + 1) & slot_mask;
        slots[slot] = (uint32_t)position;
    }
}

/// Returns false if the runtime has to decide. Otherwise `table` is the witness table, or null without a conformance.
static bool decide(const value_metadata *type, const void *protocol, const void **table) {
    static pthread_once_t once = PTHREAD_ONCE_INIT;
    *table = NULL;
    // The only existential type with a conformance is `any Error`, to `Error`.
    if (type->kind == kind_existential) return protocol != error_protocol;
    if (type->kind < kind_struct || type->kind > kind_optional || !(*type->descriptor & descriptor_is_unique)) return false;
    pthread_once(&once, build_index);
    if (!slots) return false;
    const conformance *found = NULL;
    for (size_t slot = first_slot(type->descriptor, protocol); slots[slot]; slot = (slot + 1) & slot_mask) {
        const conformance *one = record(slots[slot]);
        if (type_of(one) != type->descriptor || protocol_of(one) != protocol) continue;
        if (found || one->flags & ~plain_flags) return false;
        found = one;
    }
    if (found) *table = swift_getWitnessTable(found, type, NULL);
    return true;
}

// The `__real_` functions exist only if the linker was told to wrap them.
#define WRAP(name) \
    __attribute__((weak)) const void *__real_##name(const value_metadata *, const void *, void *); \
    const void *__wrap_##name(const value_metadata *type, const void *protocol, void *context) { \
        const void *table; \
        return decide(type, protocol, &table) ? table : __real_##name(type, protocol, context); \
    }

// The last two have no context, and ignore that argument.
WRAP(swift_conformsToProtocolWithExecutionContext)
WRAP(swift_conformsToProtocolCommon)
WRAP(swift_conformsToProtocol)
