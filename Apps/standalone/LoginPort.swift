// SPDX-License-Identifier: Apache-2.0

import Composition
import Foundation
import Logging
import Transport

/// The port where applications log in. A node keeps it over restarts, because they have it in their settings.
struct LoginPort {
    /// Below those that the kernel gives to outgoing connections.
    private static let range: Range<UInt16> = 10_000..<32_000

    let number: UInt16
    /// What applications have; nil while there are none.
    private let known: UInt16?
    private let path: String

    /// - Parameters:
    ///   - asked: nil or 0: the one that the node had, else any free one.
    ///   - host: Where the listener will be.
    ///   - folder: Of all data. Nothing is written there yet.
    init(_ asked: UInt16?, on host: String, in folder: String) {
        path = folder + "/portal/login.port"
        known = (try? String(contentsOfFile: path, encoding: .utf8)).flatMap { UInt16($0) }
        if let asked, asked > 0 {
            number = asked
        } else {
            func isFree(_ port: UInt16) -> Bool { NetworkAddress(host: host, port: Int(port)).isFree }
            number =
                known.flatMap { isFree($0) ? $0 : nil }
                ?? (0..<100).lazy.map { _ in UInt16.random(in: Self.range) }.first(where: isFree) ?? 0
        }
    }

    /// Notes it for the next start, once the folder is this node's.
    func save(_ log: ProcessLog) throws {
        guard known != number else { return }
        if let known {
            log.logger.warning(
                "applications of the portal log in at port \(number) from now on, and no more at \(known)")
        }
        try FileManager.default.createDirectory(
            atPath: (path as NSString).deletingLastPathComponent, withIntermediateDirectories: true)
        try Data("\(number)".utf8).write(to: URL(fileURLWithPath: path), options: .atomic)
    }
}
