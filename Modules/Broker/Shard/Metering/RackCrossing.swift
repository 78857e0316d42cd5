// SPDX-License-Identifier: Apache-2.0

/// Whether the bytes between a broker and its peer leave the broker's rack.
package enum RackCrossing: Sendable {
    case within, across, unknown

    /// Nothing crosses for a broker that has no rack of its own.
    package init(from rack: String?, to own: String?) {
        self = own == nil || rack == own ? .within : rack == nil ? .unknown : .across
    }
}
