// SPDX-License-Identifier: Apache-2.0

internal import Cryptography
internal import FoundationEssentials
internal import PortalService
internal import Text

/// The bearer tokens of the directory, one on each line, so that two can be valid during a rotation.
struct TokenFile: Sendable {
    struct Fault: Error, CustomStringConvertible {
        let path, cause: String
        var description: String { "myelin.portal.scim.token.file: \(path) \(cause)" }
    }

    /// Nothing limits guesses, so a token has to be too long for them.
    private static let lengthMin = 32

    private let path: String

    init(path: String) throws(Fault) {
        self.path = path
        _ = try tokens()
    }

    /// Reads the file again, because operators replace it in place.
    func admits(_ token: String) throws(Fault) -> Bool {
        try tokens().contains { constantTimeEqual(Secret.hash($0).utf8, Secret.hash(token).utf8) }
    }

    private func tokens() throws(Fault) -> [String] {
        guard let bytes = try? Data(contentsOf: URL(filePath: path)) else {
            throw Fault(path: path, cause: "cannot be read")
        }
        let tokens = SavedText.decodeASCII([UInt8](bytes)).split(whereSeparator: \.isNewline)
            .map { String($0).trimmingSpaces }.filter { !$0.isEmpty }
        guard !tokens.isEmpty, tokens.allSatisfy({ $0.count >= Self.lengthMin && !$0.contains(" ") }) else {
            throw Fault(
                path: path,
                cause: "needs a token of at least \(Self.lengthMin) characters on each line, "
                    + "such as the output of 'openssl rand -hex 32'")
        }
        return tokens
    }
}
