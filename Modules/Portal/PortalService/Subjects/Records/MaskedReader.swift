// SPDX-License-Identifier: Apache-2.0

internal import MaskedReading
internal import RecordPrivacy
internal import Synchronization

/// Lends out the brokers' own `RecordMasker`, so a person never gets more than an application with a masked grant.
///
/// It is `Sendable` because the masker is only used while `lock` is held.
final class MaskedReader: @unchecked Sendable {
    private let masking: TopicMasking
    private let lock = Mutex(())
    /// Only a topic with masks needs one.
    private lazy var masker = RecordMasker()

    init(_ masking: TopicMasking) { self.masking = masking }

    /// - Parameter work: Gets nil if there are no fields. It must not use this reader again.
    func viewing<Value: Sendable>(masking fields: [String], knownColumns: String?, _ work: (MaskedView?) -> Value)
        -> Value
    {
        guard !fields.isEmpty else { return work(nil) }
        let isLatest = masking.registry != nil
        let (scope, registry) = masking.view
        var mask = TopicMask(fields: fields, scope: scope)
        mask.knownColumns = knownColumns
        return lock.withLock { _ in
            masker.viewing(by: mask, registry: registry, isLatest: isLatest, work)
        }
    }
}
