# ansible-playbook -i inventory.yml site.yml

# Ansible stops if it can reach no Pi of a batch. So the batches have only Pis that are on.
- name: Find the Pis that are on
  hosts: watercooler
  gather_facts: false
  tags: always
  tasks:
    - name: Connect
      ansible.builtin.raw: "true"
      register: watercooler_connection
      ignore_unreachable: true
      changed_when: false
      check_mode: false

    - name: Remember the Pis that answer
      ansible.builtin.group_by:
        key: watercooler_reachable
      changed_when: false
      when: watercooler_connection is reachable

- name: Watercooler on every Pi that is on
  hosts: watercooler_reachable
  become: true
  gather_facts: false
  # Two Pis at a time, so that the others keep the office running.
  serial: 2
  roles:
    - role: watercooler

- name: Name the Pis that were left out
  hosts: watercooler:!watercooler_reachable
  gather_facts: false
  tags: always
  tasks:
    - name: Left out
      ansible.builtin.fail:
        msg: >-
          {{ inventory_hostname }} was left out, because Ansible can't connect to it. When it is on,
          run this again with --limit {{ inventory_hostname }}
