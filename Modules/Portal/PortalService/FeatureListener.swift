// SPDX-License-Identifier: Apache-2.0

package import Transport

/// A port of a feature, on which it speaks another protocol than HTTP.
package protocol FeatureListener: Sendable {
    /// Its label in the metrics.
    var name: String { get }
    var address: NetworkAddress { get }
    /// The clients that have logged in.
    var connectionCount: Int { get }

    /// Returns when its connections have ended.
    func shutDown() async
}
