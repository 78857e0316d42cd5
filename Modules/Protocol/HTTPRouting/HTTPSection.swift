// SPDX-License-Identifier: Apache-2.0

public import Transport

/// A second service on a listener's port, with its own paths, limits and form of refusals.
public protocol HTTPSection: Sendable {
    /// The beginnings of its paths.
    var prefixes: [String] { get }
    var bodyByteCountMax: Int { get }
    /// Holds each large body until its answer. A body that finds no room gets 503.
    var bodies: MemoryBudget { get }

    func respond(to request: HTTPRequest) async -> HTTPAnswer
    /// The response to a request that exceeds a limit of size or time.
    func refuse(status: Int, reason: String, target: String) -> HTTPResponse
}

extension HTTPSection {
    func covers(_ target: String) -> Bool { prefixes.contains { target.utf8.starts(with: $0.utf8) } }
}
