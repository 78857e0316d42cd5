// SPDX-License-Identifier: Apache-2.0

/// The version of Myelin that all programs print, and that nodes report.
package let releaseVersion = "0.7.0"
