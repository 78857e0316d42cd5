// SPDX-License-Identifier: Apache-2.0

import Composition
import Foundation
import Logging
import Settings
import Transport

/// The port where applications log in. A node keeps it across restarts, because it is in their settings.
struct LoginPort {
    /// These ports are below the kernel's range for outgoing connections.
    private static let range: Range<UInt16> = 10_000..<32_000

    let number: UInt16
    /// The port saved at an earlier start; nil if there is none.
    private let known: UInt16?
    private let path: String

    /// - Parameters:
    ///   - asked: The port to use. With nil or 0, the node's previous port is used if it is free, or else any free one.
    ///   - host: The host that the listener will be on.
    ///   - folder: The data folder. Nothing is written there yet.
    ///   - reserved: The node's other ports, which are free only because it does not listen yet.
    init(_ asked: UInt16?, on host: String, in folder: String, avoiding reserved: Set<Int>) {
        path = folder + "/portal/login.port"
        known = (try? String(contentsOfFile: path, encoding: .utf8)).flatMap { UInt16($0) }
        if let asked, asked > 0 {
            number = asked
        } else {
            func isFree(_ port: UInt16) -> Bool {
                !reserved.contains(Int(port)) && NetworkAddress(host: host, port: Int(port)).isFree
            }
            number =
                known.flatMap { isFree($0) ? $0 : nil }
                ?? (0..<100).lazy.map { _ in UInt16.random(in: Self.range) }.first(where: isFree) ?? 0
        }
    }

    /// Saves the port for the next start. Call it once the node owns the data folder.
    func save(_ log: ProcessLog) throws {
        guard known != number else { return }
        if let known {
            log.logger.warning(
                "applications of the portal log in at port \(number) from now on, instead of \(known)")
        }
        try FileManager.default.createDirectory(
            atPath: (path as NSString).deletingLastPathComponent, withIntermediateDirectories: true)
        try Data("\(number)".utf8).write(to: URL(fileURLWithPath: path), options: .atomic)
    }
}

extension BrokerSettings {
    /// The ports that a node with these settings listens on.
    var ports: Set<Int> {
        let others = [self[.rpcPort], self[.adminPort], self[.portalPort], self[.registryPort]]
        return Set(self[.listeners].addresses.map { Int($0.port) } + others.compactMap(\.self))
    }
}
