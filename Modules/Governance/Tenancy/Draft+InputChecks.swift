// SPDX-License-Identifier: Apache-2.0

internal import Text

// The rules for names and free text, which all subjects share.
extension Draft {
    /// - Throws: `TenancyRefusal.invalid` unless a tenant could have this name.
    package func check(isName name: String, field: String, example: String) throws {
        try Self.check(name: name, field, example: example)
    }

    /// The text without the white space around it.
    ///
    /// - Throws: `TenancyRefusal.invalid` unless it is a single line of 1 to `countMax` characters.
    package func line(_ line: String, field: String, countMax: Int, example: String) throws -> String {
        try text(line, field, countMax: countMax, example: example)
    }

    /// Validates the name of a tenant or an application, or the part of a topic's name after the tenant prefix.
    package static func check(name: String, _ field: String, example: String, allowsDots: Bool = false) throws {
        let isValid =
            (2...60).contains(name.utf8.count) && name.first?.isLetter == true && name.last != "-" && name.last != "."
            && name.utf8.allSatisfy {
                (UInt8(ascii: "a")...UInt8(ascii: "z")).contains($0)
                    || (UInt8(ascii: "0")...UInt8(ascii: "9")).contains($0)
                    || $0 == UInt8(ascii: "-") || allowsDots && $0 == UInt8(ascii: ".")
            }
        guard !isValid else { return }
        throw TenancyRefusal.invalid(
            field: field,
            "has to have 2 to 60 small letters, digits\(allowsDots ? ", hyphens and dots" : " and hyphens"), "
                + "to begin with a letter, and to end with a letter or digit",
            validValue: NameSuggestion.from(name, keeping: allowsDots ? "-." : "-") ?? example)
    }

    /// Trims and validates free text, which must be a single line of at most `countMax` characters.
    package func text(
        _ text: String, _ field: String, countMax: Int, example: String, isOptional: Bool = false
    ) throws -> String {
        let trimmed = text.trimmingSpaces
        if trimmed.isEmpty, !isOptional {
            throw TenancyRefusal.invalid(field: field, "is missing", validValue: example)
        }
        // A character can have any number of combining marks, so the bytes need a limit of their own.
        guard trimmed.count <= countMax, trimmed.utf8.count <= countMax * 8 else {
            throw TenancyRefusal.invalid(field: field, "has more than \(countMax) characters", validValue: example)
        }
        guard trimmed.unicodeScalars.allSatisfy({ $0.value >= 32 && $0.value != 127 }) else {
            throw TenancyRefusal.invalid(field: field, "has line breaks or control characters", validValue: example)
        }
        return trimmed
    }
}
