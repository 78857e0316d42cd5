// SPDX-License-Identifier: Apache-2.0

import Composition
import Foundation
import Logging
import ServiceSettings
import Settings
import Transport

/// The ports where applications log in. A node keeps them across restarts, because they are in their settings.
struct LoginPorts {
    private struct Choice {
        let number: UInt16
        /// The port saved at an earlier start; nil if there is none.
        let known: UInt16?
        let path: String
    }

    /// These ports are below the kernel's range for outgoing connections.
    private static let range: Range<UInt16> = 10_000..<32_000
    private static let attemptCountMax = 100

    /// Nil if the user has named no port.
    let asked: UInt16?
    private let folder: String
    /// The node's other ports, which are free only because it does not listen yet.
    private var reserved: Set<Int>
    private var choices: [Choice] = []

    /// - Parameters:
    ///   - asked: The first port to use; further listeners get the free ones after it. With nil or 0, each listener
    ///     gets its previous port if that is free, or else any free one.
    ///   - dataFolder: Nothing is written there yet.
    init(from asked: UInt16?, in dataFolder: String, beside settings: BrokerSettings) {
        self.asked = asked == 0 ? nil : asked
        folder = dataFolder + "/portal"
        // An advertised port may be one that the container engine forwards to another listener.
        let listeners = settings[.listeners].addresses + (settings[.advertisedListeners]?.addresses ?? [])
        let others = [settings[.rpcPort], settings[.adminPort], settings[.portalPort], settings[.registryPort]]
        reserved = Set(listeners.map { Int($0.port) } + others.compactMap(\.self))
    }

    /// Whether the node has added no listener for logins.
    var isEmpty: Bool { choices.isEmpty }

    /// - Parameter host: The host that the listener will be on.
    mutating func choose(for listener: String, on host: String) -> UInt16 {
        let path = "\(folder)/\(listener.lowercased()).port"
        let known = (try? String(contentsOfFile: path, encoding: .utf8)).flatMap { UInt16($0) }
        let preferred = asked.map { Array(($0...UInt16.max).prefix(Self.attemptCountMax)) } ?? known.map { [$0] } ?? []
        let candidates = preferred + (0..<Self.attemptCountMax).map { _ in UInt16.random(in: Self.range) }
        // If another process has the very port that was asked for, the start fails and says so.
        let number =
            candidates.first {
                !reserved.contains(Int($0)) && ($0 == asked || NetworkAddress(host: host, port: Int($0)).isFree)
            } ?? 0
        reserved.insert(Int(number))
        choices.append(Choice(number: number, known: known, path: path))
        return number
    }

    /// Saves the ports for the next start. Call it once the node owns the data folder.
    func save(_ log: ProcessLog) throws {
        if let asked, let first = choices.first?.number, first != asked {
            log.logger.notice("the node uses port \(asked) otherwise, so applications of the portal log in at \(first)")
        }
        for choice in choices where choice.known != choice.number {
            if let known = choice.known {
                log.logger.warning(
                    "applications of the portal log in at port \(choice.number) from now on, instead of \(known)")
            }
            try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: true)
            try Data("\(choice.number)".utf8).write(to: URL(fileURLWithPath: choice.path), options: .atomic)
        }
    }
}
