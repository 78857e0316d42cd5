// SPDX-License-Identifier: Apache-2.0

/// The version that `--version` prints and that every node reports.
package enum Version {
    package static let number = "0.1.0"
    package static let text = "myelin \(number)"
}
