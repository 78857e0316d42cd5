// SPDX-License-Identifier: Apache-2.0

import BuildStamp
import Primitives

/// The version that `--version` prints and that every node reports.
package enum Version {
    /// The release alone, for clients that parse it.
    package static let number = releaseVersion
    /// The release and the commit.
    package static let build = Build.version
    package static let commit = Build.commit
    package static let text = "myelin \(build)"
}
