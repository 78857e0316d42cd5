# SPDX-License-Identifier: Apache-2.0
- name: Find out whether the cluster is new, alive or lost
  ansible.builtin.import_tasks: survey.yaml

- name: Install
  ansible.builtin.import_tasks: install.yaml

- name: Start the controllers and brokers that do not run
  ansible.builtin.import_tasks: start.yaml

- name: Restore the lost cluster
  ansible.builtin.include_tasks: restore.yaml
  when: myelin_restore | bool

# After all brokers, so that the portal's topics get all their replicas, and after a restore, which fills those topics.
- name: Start portals and lake workers
  ansible.builtin.command: systemctl enable --now {{ item.unit }}
  loop: "{{ myelin_stopped | selectattr('role', 'in', ['portal', 'lake']) | list }}"
  loop_control:
    label: "{{ item.unit }}"

- name: Wait for brokers, portals and lake workers
  ansible.builtin.include_tasks: ready.yaml
  vars:
    nodes: "{{ myelin_stopped | rejectattr('role', '==', 'controller') | list }}"

# A standby has no administrator: its accounts come through the link.
- name: Claim the portal
  ansible.builtin.import_tasks: portal.yaml
  when: myelin_administrator != ''

- name: Restart the nodes that run an old version or old settings
  ansible.builtin.import_tasks: restart.yaml
  when: not myelin_restore | bool

- name: Revoke
  ansible.builtin.import_tasks: revoke.yaml

- name: Link the primary and its standby
  ansible.builtin.import_tasks: link.yaml
  when: (myelin_folder ~ '/admin/link-password') is exists

# Last, so that the same command continues a run that was interrupted anywhere.
- name: Remember that the restore has finished
  ansible.builtin.file:
    path: "{{ myelin_folder }}/admin/restoring"
    state: absent
  when: myelin_restore | bool
  delegate_to: localhost
  become: false
  run_once: true

- name: Give teams their Kafka Connect workers
  ansible.builtin.include_tasks: connect.yaml
  loop: "{{ myelin_connect_workers | dict2items }}"
  loop_control:
    loop_var: worker
    label: "{{ worker.key }}"
  # A restored portal may not know the profile's token, so the next run does this.
  when: inventory_hostname == ansible_play_hosts[0] and not myelin_restore | bool
