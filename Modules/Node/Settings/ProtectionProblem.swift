// SPDX-License-Identifier: Apache-2.0

/// Why a change of settings would leave a copy of some records without their protection.
public enum ProtectionProblem: Hashable, Sendable, Codable, CustomStringConvertible {
    case weakerThanOrigin(copy: String, origin: String, [Protection.Weakening])
    /// A mirror has the protection of its source, which only its link knows.
    case weakensMirror(String, [Protection.Weakening])
    /// A copy would inherit a residency that excludes a place which has its records.
    case copyCannotObey(origin: String, ResidencyProblem)
    /// The origin goes on writing to the copy, or the copy's name says what it is.
    case edgeInUse(copy: String, edge: String)
    case tooManyOrigins(copy: String)

    public var description: String {
        switch self {
        case .weakerThanOrigin(let copy, let origin, let lost):
            "topic '\(copy)' holds records of '\(origin)', and has to keep \(lost.sentence): change '\(origin)' first"
        case .weakensMirror(let name, let lost):
            "topic '\(name)' is a mirror, and has to keep \(lost.sentence): change it at the source of its link"
        case .copyCannotObey(let origin, let problem):
            "topic '\(problem.topic)' holds records of '\(origin)', and cannot take its residency: \(problem)"
        case .edgeInUse(let copy, let edge):
            "topic '\(copy)' can still get such records, so its \(CopyOrigin.settingName) has to keep \(edge)"
        case .tooManyOrigins(let copy):
            "topic '\(copy)' has too many origins: its \(CopyOrigin.settingName), or the masks that it inherits, would "
                + "have more than \(CopyOrigin.settingByteCountMax) bytes"
        }
    }
}

extension [Protection.Weakening] {
    /// All that is lost, such as `the classification 'personal' and the mask on card`.
    public var sentence: String { map(\.description).joined(separator: " and ") }
}
