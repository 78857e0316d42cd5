// SPDX-License-Identifier: Apache-2.0

internal import Text

package enum ClientEndpoints {
    package static let clients = Endpoint<NoContent, ClientList>(
        .get, "clients", "The clients of the caller's tenants, with their rates, throttling and last refusal", .account,
        query: [.tenant, .clientUser, .clientTopic, .refused, .throttled, .environment])
}

extension Parameter {
    package static let clientUser = Parameter(name: "user", meaning: "Only the clients of this application or user")
    package static let clientTopic = Parameter(
        name: "topic", meaning: "Only the clients that have written or read this topic, or were last refused it")
    package static let refused = Parameter(
        name: "refused", meaning: "Only refused clients; with `throttled`, both kinds", schema: ["type": "boolean"])
    package static let throttled = Parameter(
        name: "throttled", meaning: "Only clients that a quota has delayed in the last minute",
        schema: ["type": "boolean"])
}
