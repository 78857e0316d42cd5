// SPDX-License-Identifier: Apache-2.0

import Composition
import Foundation
import Logging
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
