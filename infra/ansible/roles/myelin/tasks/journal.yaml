# SPDX-License-Identifier: Apache-2.0
# Root owns the mount point, so a broker cannot make its folder there while nothing is mounted.
- name: Check the place of the journals
  ansible.builtin.assert:
    that: journal is match('/var/lib/myelin-journal/[A-Za-z0-9_-]+$')
    fail_msg: myelin.journal.dir must be a folder in /var/lib/myelin-journal, such as /var/lib/myelin-journal/broker.
    quiet: true

- name: Check that a volume is mounted at /var/lib/myelin-journal
  ansible.builtin.command: mountpoint /var/lib/myelin-journal
  changed_when: false
  check_mode: false

- name: Make the folder of the journals
  ansible.builtin.file:
    path: "{{ journal }}"
    state: directory
    owner: myelin
    group: myelin
    mode: "0700"
