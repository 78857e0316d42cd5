// SPDX-License-Identifier: Apache-2.0

/// What a derived topic does, as its team sees it.
public enum DerivedState: String, Codable, CaseIterable, Sendable {
    /// The portal prepares it, no worker has taken up its last change yet, or an aggregate has yet to write its rows.
    case starting
    case running, paused
    /// It waits for something, such as a lookup table, and then continues by itself.
    case held
    /// Somebody has to act, for example because a grant has ended.
    case stopped
}
