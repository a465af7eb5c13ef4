# shellcheck shell=bash
# What each selection of ./test needs on the machine. It follows packaging/setup.sh, which has the lists.
# shellcheck disable=SC2154

# needs_of SELECTION…: prints programs and files, one a line. A selection is quick, gate or an area.
needs_of() {
  local selection needs=()
  local basics=("${build_needs[@]}" "${lab_needs[@]}" etcd postgres psql curl jq git xz openssl python3)
  basics+=(restic setfacl setfattr setcap fusermount3 mkfs.xfs mkfs.btrfs fsfreeze)
  for selection; do
    case $selection in
      quick) needs+=(setfacl setfattr); continue ;;
      simulation*) needs+=("${build_needs[@]}"); continue ;;
    esac
    needs+=("${basics[@]}")
    case $selection in
      gate)
        needs+=(shellcheck mandoc rclone sqlite3 iscsid iscsi-test-cu /usr/lib/grub/i386-pc/boot.img "${mail_needs[@]}")
        needs+=("${console_needs[@]}" "${volume_needs[@]}" "${database_needs[@]}" "${sync_needs[@]}" "${disk_needs[@]}")
        ;;
      cluster) needs+=("${type_needs[@]}" "${clock_needs[@]}") ;;
      membership) needs+=("${type_needs[@]}" "${deploy_needs[@]}" "${console_needs[@]}" "${clock_needs[@]}" sqlite3) ;;
      resources) needs+=("${type_needs[@]}" "${recovery_needs[@]}" "${machine_needs[@]}" rsync) ;;
      hosts) needs+=("${container_needs[@]}") ;;
      jobs) needs+=("${clock_needs[@]}" "${disk_needs[@]}" rclone) ;;
      backup)
        needs+=("${volume_needs[@]}" "${s3_needs[@]}" "${database_needs[@]}" "${disk_needs[@]}" "${machine_needs[@]}")
        needs+=(sqlite3 redis-cli ssh sshd)
        needs+=(podman runc bindfs)
        ;;
      postgres | postgres-operations) needs+=("${console_needs[@]}") ;;
      mysql) needs+=("${database_needs[@]}") ;;
      sync) needs+=("${sync_needs[@]}" "${share_needs[@]}" "${console_needs[@]}") ;;
      sync-shares) needs+=("${sync_needs[@]}" "${share_needs[@]}" "${machine_needs[@]}") ;;
      instant | images)
        needs+=("${recovery_needs[@]}" "${image_needs[@]}" "${machine_needs[@]}" "${console_needs[@]}")
        needs+=("${container_needs[@]}")
        ;;
      volumes | volume-campaigns)
        needs+=("${shared_volume_needs[@]}" "${recovery_needs[@]}" "${machine_needs[@]}" "${type_needs[@]}")
        needs+=("${console_needs[@]}")
        ;;
      replicated-*)
        needs+=("${machine_needs[@]}" "${console_needs[@]}" "${recovery_needs[@]}" mkfs.xfs)
        needs+=(drbdsetup socat smbd smbclient)
        ;;
      two-servers) needs+=("${recovery_needs[@]}" "${container_needs[@]}" "${machine_needs[@]}" smbclient) ;;
      disaster)
        needs+=("${recovery_needs[@]}" "${container_needs[@]}" "${console_needs[@]}" "${database_needs[@]}" sqlite3)
        needs+=(qemu-system-x86_64 qemu-img cpio depmod busybox sfdisk /usr/lib/grub/i386-pc/boot.img)
        ;;
      contract) needs+=("${recovery_needs[@]}" "${database_needs[@]}") ;;
      disaster-*) needs+=("${recovery_needs[@]}" "${container_needs[@]}" "${machine_needs[@]}" sqlite3) ;;
      management)
        needs+=("${management_needs[@]}" "${console_needs[@]}" "${recovery_needs[@]}" "${database_needs[@]}")
        needs+=("${type_needs[@]}" "${sync_needs[@]}" "${clock_needs[@]}" rclone sqlite3)
        ;;
      fleet | sql-server) needs+=("${console_needs[@]}" "${disk_needs[@]}" rclone sudo) ;;
      upgrade)
        needs+=("${package_needs[@]}" "${recovery_needs[@]}" "${console_needs[@]}" "${database_needs[@]}" sqlite3)
        ;;
      tooling) needs+=("${clock_needs[@]}" /lib/systemd/systemd) ;;
    esac
  done
  printf '%s\n' "${needs[@]}"
}

# fetch_for SELECTION…: gets what is not installed as a Debian package.
fetch_for() {
  local selection suite
  for selection; do
    case $selection in postgres | postgres-operations) need_new_postgres ;; esac
    case $selection in fleet | sql-server | upgrade) need_fleet_clients ;; esac
    case $selection in instant | images) need_helper_kernel ;; mysql | contract) need_mysql ;; esac
    if [[ $selection == membership ]]; then
      for suite in bookworm trixie; do tests/Holdfast.EndToEnd.Tests/Membership/fetch-etcd.sh "$suite" >/dev/null; done
    fi
    if [[ $selection == hosts ]]; then
      for suite in bookworm trixie; do tests/Holdfast.EndToEnd.Tests/Hosts/build-root.sh "$suite" >/dev/null; done
    fi
    case $selection in
      replicated-*) need_kernel ;;
      resources | backup | sync-shares | instant | images | volume* | disaster*) need_kernel; need_guest_agent ;;
    esac
  done
}
