// SPDX-License-Identifier: Apache-2.0

/// The parts of a table's place in the lake, `ENVIRONMENT/NAMESPACE/NAME-UUID/`.
public struct TableFolder: Sendable {
    private static let uuidLength = 36
    /// A copy's name has to be a valid topic name.
    private static let nameLengthMax = 200

    public let path: String
    /// `NAMESPACE.NAME-UUID`
    private let name: String

    public init(_ path: String) {
        self.path = path
        name = path.split(separator: "/").suffix(2).joined(separator: ".")
    }

    public static func uuid(inCopyName name: String) -> String { String(name.suffix(uuidLength)) }

    public var uuid: String { Self.uuid(inCopyName: name) }
    /// `NAMESPACE.NAME`
    public var fullName: String { String(name.dropLast(ending.count)) }
    /// The name by which brokers, certificates and `myelin table forget` know the table.
    public var copyName: String { "\(fullName.prefix(Self.nameLengthMax))\(ending)" }
    /// The beginning of the paths of all tables with this environment, namespace and name.
    public var stem: String { String(path.dropLast("\(uuid)/".count)) }

    /// False for a folder that Myelin has not named.
    public var isWellFormed: Bool {
        ending.first == "-" && ending.allSatisfy { $0.isHexDigit || $0 == "-" } && fullName.count { $0 == "." } == 1
            && fullName.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || "._".contains($0)) }
    }

    /// The uuid with the dash before it.
    private var ending: Substring { name.suffix(Self.uuidLength + 1) }
}
