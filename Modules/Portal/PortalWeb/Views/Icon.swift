// SPDX-License-Identifier: Apache-2.0

/// A symbol of `sprite.mustache`, which every page has.
///
/// A template shows it with `{{#member}}{{> icon}}{{/member}}`, and a drawing with `<use href="#i-{{member}}"/>`.
package enum Icon: String, CaseIterable, CustomStringConvertible, Sendable {
    // The sections of the menu.
    case home, topic, product, schema, sql, app, connector, cluster, insights, governance, community, docs, help
    // Things. `dead` stands for dead letters.
    case derived, table, source, sink, dead, key, team, domain, person, bell, settings
    // States.
    case lock, warn, check, clock, live, info
    // Actions.
    case search, download, play, pause, close, menu, plus, copy, move, edit, trash, up, down

    package var description: String { rawValue }
}
