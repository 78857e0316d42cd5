// SPDX-License-Identifier: Apache-2.0

import PortalAPI

// An earlier portal names no period. The tool then shows the figure alone.
extension ObservedView? {
    /// For a table.
    package func brief(_ figure: String) -> String { self?.isTooEarly == true ? "too early" : figure }

    /// `40.00 USD (12 days observed)`, or `too early (2 minutes observed, 1 day needed)`.
    package func full(_ figure: String) -> String { brief(figure) + (self.map { " (\($0.text))" } ?? "") }
}
