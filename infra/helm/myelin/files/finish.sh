# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=sh
# Runs after Helm has changed the objects. It restarts controllers and brokers, and does what needs a running cluster.

unregister() {
    for id in $1; do wait_for myelin cluster brokers unregister "$id" --yes; done
}

# A removed broker counts as down while it is registered. If the cluster does not answer, the restart may repair it.
if surplus=$(surplus_brokers 2>/dev/null); then unregister "$surplus"; fi

if ! myelin kubernetes restart "$RELEASE" --timeout "$POD_TIMEOUT"; then
    [ "$RESTORE" = false ] || [ -n "${RESTORING:-}" ] ||
        echo "No restore has begun, because the cluster has volume claims: see 'Restoring after a total loss' in kubernetes.md."
    exit 1
fi

if [ -n "${INITIAL_VOTERS:-}" ]; then
    # With the initial voters, controllers that later all lost their volumes would start an empty cluster. Controllers
    # read them only into a new folder, so none has to restart.
    wait_for myelin doctor quorum
    myelin kubernetes forget "$RELEASE-identity" voters
fi

# Helm deletes this Job with its log, so the report of what was lost goes into a Secret.
restore() {
    report=$(myelin cluster restore --yes 2>&1) || fail "$report"
    echo "$report"
    # Linux limits an argument to 128 KiB.
    [ "${#report}" -le 100000 ] || report="$(echo "$report" | head -c 100000)
The report is cut off here."
    myelin kubernetes remember "$RELEASE-identity" "restore-report=$report"
}

register() {
    myelin portal register --setup-code "$(myelin portal setup-code)" \
        --email "$PORTAL_ADMIN" --password-file /etc/myelin/portal/password
}

# If the portal's accounts did not come back, it needs its administrator again.
claim_portal() {
    said=$(register 2>&1) ||
        case $said in
            *"registration is closed"* | *"there is account"* | *"is a standby"*) said="the portal has its accounts" ;;
            *) fail "$said" ;;
        esac
    echo "$said"
}

# The mark decides, and not the value restore, so that no later upgrade succeeds while the cluster is still empty.
if [ -n "${RESTORING:-}" ]; then
    report=$(myelin kubernetes read "$RELEASE-identity" restore-report)
    [ -n "$report" ] || restore
    if [ -n "${MYELIN_PORTAL:-}" ] && [ -n "$PORTAL_ADMIN" ] && [ -z "$PRIMARY" ]; then wait_for claim_portal; fi
    myelin kubernetes forget "$RELEASE-identity" restoring
fi
[ "$RESTORE" = false ] || myelin kubernetes remember "$RELEASE-identity" restore-is-spent=true

prepare_link() {
    wait_for myelin link prepare --password-file /etc/myelin/link/password "$@"
}
if [ -n "$BOOTSTRAP_NAME" ]; then
    # The link is created only once, because an operator deletes it when the primary is lost for good.
    has_link=$(myelin kubernetes read "$RELEASE-identity" has-link)
    if [ -n "$PRIMARY" ] && [ -z "$has_link" ]; then
        prepare_link --source "$PRIMARY" --source-config /etc/myelin/link/link.properties ${MYELIN_PORTAL:+--portal}
        myelin kubernetes remember "$RELEASE-identity" has-link=true
    else
        prepare_link
    fi
fi

# The first account of a portal is its administrator. A standby gets its primary's.
sign_in() {
    register || myelin portal login --email "$PORTAL_ADMIN" --password-file /etc/myelin/portal/password
}
if [ -n "${PORTAL_IS_NEW:-}" ] && [ -n "${MYELIN_PORTAL:-}" ]; then
    if [ -n "$PORTAL_ADMIN" ] && [ -z "$PRIMARY" ]; then
        wait_for sign_in
        myelin portal accounts >/dev/null || fail "$PORTAL_ADMIN is not the portal's administrator: did another register first?"
        [ -z "$PORTAL_DECLARED" ] || printf '%s\n' "$PORTAL_DECLARED" | myelin apply --file -
    fi
    myelin kubernetes forget "$RELEASE-identity" portal-is-new
fi

if [ "$MONITORING" = true ]; then
    wait_for myelin acl allow --user CN=prometheus --operation describe --whole-cluster
fi

wait_for surplus_brokers >/dev/null
surplus=$(surplus_brokers)
unregister "$surplus"
