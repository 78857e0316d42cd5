// SPDX-License-Identifier: Apache-2.0

import PortalAPI

extension ObservedView {
    /// For a table.
    package func brief(_ figure: String) -> String { isTooEarly ? "too early" : figure }

    /// `40.00 USD (12 days observed)`, or `too early (2 minutes observed, 1 day needed)`.
    package func full(_ figure: String) -> String { "\(brief(figure)) (\(text))" }
}
