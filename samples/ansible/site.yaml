# Sets up a cluster on hosts that have the packages holdfast, etcd-server and nginx. A second run changes nothing.
# docs/guides/ansible.md explains how to use it.

- name: Form the cluster
  hosts: holdfast
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Disable Debian's etcd, because Holdfast runs its own
      ansible.builtin.systemd: { name: etcd, enabled: false, state: stopped }

    - name: Disable nginx, because its role starts it
      ansible.builtin.systemd: { name: nginx, enabled: false }

    - name: Start Holdfast
      ansible.builtin.systemd: { name: holdfast, enabled: true, state: started }

    - name: Ask each host for its cluster
      ansible.builtin.command: holdfast cluster status --json
      register: status
      until: status.rc == 0 or (status.stderr | from_json).code == 'node.unconfigured'
      retries: 30
      delay: 1
      changed_when: false
      failed_when: false
      check_mode: false

    - name: Refuse a host that does not answer or belongs to another cluster
      ansible.builtin.assert:
        that: >-
          (status.rc == 0 and (status.stdout | from_json).name == holdfast_cluster)
          or (status.rc != 0 and (status.stderr | from_json).code == 'node.unconfigured')
        fail_msg: "This host does not answer, or is not in cluster {{ holdfast_cluster }}. {{ status.stderr }}"
        quiet: true

    # On a member, a running nginx is the role's.
    - name: Stop nginx on a new host
      ansible.builtin.systemd: { name: nginx, state: stopped }
      when: status.rc != 0

    # If the first host has been reinstalled, it joins the others and does not create a second cluster.
    - name: Choose the host that admits the others
      ansible.builtin.set_fact:
        members: "{{ ansible_play_hosts | map('extract', hostvars) | selectattr('status.rc', 'eq', 0)
          | map(attribute='inventory_hostname') | list }}"

    - name: Refuse to create a cluster from a part of the inventory
      ansible.builtin.assert:
        that: members | length > 0 or ansible_play_hosts | length == groups.holdfast | length
        fail_msg: No host of this run is a member. Include one, or run the playbook on all hosts.
        quiet: true

    - name: Create the cluster
      ansible.builtin.command:
        argv: [holdfast, cluster, create, "{{ holdfast_cluster }}", --node, "{{ inventory_hostname }}",
               --address, "{{ ansible_host }}"]
      when: members | length == 0 and inventory_hostname == ansible_play_hosts[0]
      register: created

    - name: Create a join token for each new host
      ansible.builtin.command: holdfast cluster token --lifetime 10m --json
      delegate_to: "{{ (members + ansible_play_hosts)[0] }}"
      when: status.rc != 0 and created is skipped
      register: token
      no_log: true

    - name: Join the cluster, one host at a time
      ansible.builtin.command:
        argv: [holdfast, node, join, --token, "-", --node, "{{ inventory_hostname }}", --address, "{{ ansible_host }}"]
        stdin: "{{ (token.stdout | from_json).token }}"
      when: token is not skipped
      throttle: 1

- name: Apply the configuration
  hosts: holdfast[0]
  gather_facts: false
  vars:
    new_vault_options: "{{ new_vaults | default('') | split(',') | select
      | map('regex_replace', '^', '--create-vault=') | list }}"
  tasks:
    - name: Skip a check of a cluster that does not exist yet
      ansible.builtin.meta: end_play
      when: ansible_check_mode and status.rc != 0

    - name: Wait for the management service
      ansible.builtin.command: holdfast vault list --json
      register: management
      until: management.rc == 0
      retries: 60
      delay: 1
      changed_when: false
      check_mode: false

    # The directory is new in each run, so that a file that was deleted in git is not applied again.
    - name: Create a private directory
      ansible.builtin.tempfile: { state: directory, prefix: holdfast. }
      register: directory
      changed_when: false
      check_mode: false

    - name: Apply the files, or compare them in check mode
      check_mode: false
      block:
        - name: Copy the files
          ansible.builtin.copy: { src: config/, dest: "{{ directory.path }}/", mode: "0600" }
          changed_when: false

        - name: Write the secrets that they refer to
          ansible.builtin.copy:
            content: "{{ item.value }}"
            dest: "{{ directory.path }}/{{ item.key }}"
            mode: "0600"
          loop: "{{ holdfast_secrets | dict2items }}"
          changed_when: false
          no_log: true

        - name: Run holdfast
          ansible.builtin.command:
            argv: "{{ ['holdfast'] + verb + ['-f', directory.path, '--json'] + new_vault_options }}"
          vars:
            verb: "{{ ['diff'] if ansible_check_mode else ['apply', '--wait'] }}"
          register: applied
          changed_when: applied.rc == 0 and (applied.stdout | from_json).changed

        - name: Show the warnings
          ansible.builtin.debug: { msg: "{{ (applied.stdout | from_json).warnings }}" }
          when: (applied.stdout | from_json).warnings | default([], true) | length > 0
      always:
        - name: Remove the directory
          ansible.builtin.file: { path: "{{ directory.path }}", state: absent }
          changed_when: false
