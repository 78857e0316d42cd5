// SPDX-License-Identifier: Apache-2.0

internal import FoundationEssentials
internal import Primitives

/// A file with the keys that an issuer published last, for a node that starts while the issuer is unreachable.
///
/// - SeeAlso: docs/contributing/formats/metadata.md
public struct KeptKeys: Sendable {
    private struct Contents: Codable {
        var version = KeptKeys.version
        let origin: [String]
        let readAt: Int64
        let keySet: String
    }

    private static let version = 1
    /// Longer than any outage of a provider. The issuer may have withdrawn a key since, so the time is bounded.
    private static let ageMillisecondsMax: Int64 = 7 * 86_400_000
    /// Unchanged keys are written again after this time, because clients can cause many reads.
    private static let rewriteMilliseconds: Int64 = 3_600_000

    private let file: URL
    private let origin: [String]
    private let report: @Sendable (any Error) -> Void

    /// - Parameters:
    ///   - name: The issuer's name in the settings, as part of a file's name.
    ///   - origin: The settings that decide which keys are read. Keys that were read under others are not used.
    ///   - report: Gets the error of a failed write.
    public init(
        in dataDirectory: String, name: String, origin: [String?], report: @escaping @Sendable (any Error) -> Void
    ) {
        file = URL(filePath: "\(dataDirectory)/token-keys-\(name).json")
        self.origin = origin.map { $0 ?? "" }
        self.report = report
    }

    /// Nil unless the file has keys that may still be trusted.
    func keys(at now: Timestamp) -> [TokenKey]? {
        guard let contents = contents(within: Self.ageMillisecondsMax, of: now) else { return nil }
        return try? TokenKey.all(in: Array(contents.keySet.utf8))
    }

    func save(_ keys: [TokenKey], readAt now: Timestamp) {
        do {
            let keySet = try TokenKey.set(of: keys)
            guard contents(within: Self.rewriteMilliseconds, of: now)?.keySet != keySet else { return }
            try JSONEncoder().encode(Contents(origin: origin, readAt: now.rawValue, keySet: keySet))
                .write(to: file, options: .atomic)
        } catch {
            // The old file may have a key that the issuer has withdrawn.
            try? FileManager.default.removeItem(at: file)
            report(error)
        }
    }

    /// A file that is damaged or of another version counts as absent, and the next keys replace it.
    private func contents(within milliseconds: Int64, of now: Timestamp) -> Contents? {
        guard let contents = try? JSONDecoder().decode(Contents.self, from: Data(contentsOf: file)),
            contents.version == Self.version, contents.origin == origin,
            (now.rawValue - milliseconds...now.rawValue + milliseconds).contains(contents.readAt)
        else { return nil }
        return contents
    }
}
