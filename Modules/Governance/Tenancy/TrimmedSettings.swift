// SPDX-License-Identifier: Apache-2.0

internal import Text

/// Requested topic settings, without whitespace around their values.
///
/// A cluster trims each value before it applies it. The portal's checks must judge the same value, or a space would get
/// round them.
@propertyWrapper
public struct TrimmedSettings: Hashable, Sendable {
    private var values: [String: String]

    public init(wrappedValue: [String: String]) {
        values = wrappedValue.mapValues(\.trimmingSpaces)
    }

    public var wrappedValue: [String: String] {
        get { values }
        set { self = Self(wrappedValue: newValue) }
    }
}

extension TrimmedSettings: Codable {
    public init(from decoder: any Decoder) throws {
        self.init(wrappedValue: try decoder.singleValueContainer().decode([String: String].self))
    }

    public func encode(to encoder: any Encoder) throws {
        var container = encoder.singleValueContainer()
        try container.encode(values)
    }
}
