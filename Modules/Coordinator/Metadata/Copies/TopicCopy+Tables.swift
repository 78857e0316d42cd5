// SPDX-License-Identifier: Apache-2.0

public import Settings

/// A part of the metadata that is about a mirror, an Iceberg table or a sink connector.
public protocol CopyRecord {
    var cluster: String { get }
}

extension CopyRecord {
    public var copyKind: CopyKind { CopyKind(storedCluster: cluster) }
    public var isTable: Bool { copyKind == .table }
    public var isSink: Bool { copyKind == .sink }
    public var isMirror: Bool { copyKind == .mirror }
}

extension ErasedPlace: CopyRecord {}
extension ErasureProgress.Confirmation: CopyRecord {}

/// A table's `link` and `name` are both `NAMESPACE.NAME-UUID`.
extension TopicCopy: CopyRecord {
    /// What an operator does about a table that no worker keeps, as a sentence.
    public var tableRemedy: String {
        "Delete its folder from the lake, with old versions, and run: myelin table forget \(link)"
    }
}
