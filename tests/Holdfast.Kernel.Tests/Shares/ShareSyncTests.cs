using System.Diagnostics;
using Holdfast.Kernel.Tests.Machine;

namespace Holdfast.Kernel.Tests.Shares;

/// <summary>Runs <c>holdfast sync run</c> on the kernel's SMB and NFS clients. <c>shares.sh</c> has the functions.</summary>
[Collection(MachineCollection.Name)]
[Tier(Tier.Machine), Area(Area.SyncShares)]
public sealed class ShareSyncTests(VirtualMachine machine)
{
    [MachineFact]
    public Task Windows_metadata_is_copied_and_a_restriction_arrives_or_conflicts() =>
        machine.RunAsync(() =>
            RunAsync(
                """
                a=/mnt/one/copied b=/mnt/two/copied
                mkdir -p $a/hr $b
                only_for ann one copied/hr
                echo pay > $a/hr/pay; echo memo > $a/memo; echo plan > $a/plan
                acl one copied/hr/pay --chown "$(sid ann)"
                setfattr -n user.cifs.creationtime -v 0x0080d4d5deb1cd01 $a/hr/pay
                setfattr -n user.cifs.dosattrib -v 0x03000000 $a/hr/pay

                sync_run 0 $a $b --two-way
                fails grep warning said
                same_files $a $b
                for path in hr hr/pay memo; do diff <(acl one copied/$path) <(acl two copied/$path); done
                smbclient -s $state/smb.conf -U root%secret //127.0.0.1/two -c 'allinfo copied/hr/pay' > info
                grep 'create_time:.* 2012' info
                grep -E 'attributes: RHA? ' info
                cat /mnt/two-as-ann/copied/hr/pay /mnt/two-as-bob/copied/memo
                fails cat /mnt/two-as-bob/copied/hr/pay

                # Samba changes no timestamp for an ACL. The restriction survives the other side's edit.
                only_for ann one copied/memo
                echo edited > $b/memo
                only_for ann one copied/plan
                only_for bob two copied/plan
                sync_run 4 $a $b --two-way
                grep 'plan.*different Windows' said
                test "$(< $a/memo)" = edited
                fails cat /mnt/two-as-bob/copied/memo
                fails cat /mnt/two-as-ann/copied/plan

                sync_run 0 $a $b
                cat /mnt/two-as-ann/copied/plan
                fails cat /mnt/two-as-bob/copied/plan
                sync_run 0 $a $b --two-way
                grep 'No changes' said
                """
            )
        );

    [MachineFact]
    public Task A_new_file_gets_the_ACL_of_its_directory_and_a_replaced_one_keeps_its_own() =>
        machine.RunAsync(() =>
            RunAsync(
                """
                b=/mnt/two-as-ann/inherited bob=/mnt/two-as-bob/inherited
                mkdir -p a/hr/new/deep $b/hr
                echo old > $b/private
                only_for ann two inherited/hr
                only_for ann two inherited/private
                for path in public private hr/pay hr/new/deep/pay; do echo $path > a/$path; done
                head -c 3M /dev/urandom > a/moved

                sync_run 0 a $b --delete
                same_files a $b
                cat $bob/public
                for path in private hr/pay hr/new/deep/pay; do fails cat $bob/$path; done

                mv a/moved a/hr/
                sync_run 0 a $b --delete
                same_files a $b
                fails cmp a/hr/moved $bob/hr/moved
                """
            )
        );

    [MachineFact]
    public Task A_restriction_that_the_account_cannot_set_fails_unless_the_mount_opts_out() =>
        machine.RunAsync(() =>
            RunAsync(
                """
                a=/mnt/one/refused
                mkdir -p $a/hr /mnt/two/refused
                only_for ann one refused/hr
                echo pay > $a/hr/pay; echo memo > $a/memo

                sync_run 4 $a /mnt/change-only/refused
                grep 'needs Full Control' said
                test "$(ls /srv/two/refused)" = memo

                sync_run 0 /mnt/one-plain/refused /mnt/change-only/plain
                cat /mnt/two-as-bob/plain/hr/pay
                """
            )
        );

    [MachineFact]
    public Task Names_that_a_share_refuses_or_changes_fail_and_coarse_times_do_not_travel_back() =>
        machine.RunAsync(() =>
            RunAsync(
                """
                b=/mnt/coarse/names
                mkdir a
                for name in aux.txt 'back\slash' $'latin\xe9' README readme 'q?*:<>|"' 'dot.' 'é😀'; do
                  echo "$name" > "a/$name"
                done
                touch -d '2001-02-03 04:05:07.5' a/*
                files a > before

                sync_run 4 a $b --two-way
                test "$(grep -c 'does not allow its name' said)" = 3
                grep 'another letter case' said
                for name in 'q?*:<>|"' 'dot.' 'é😀'; do cmp "a/$name" "$b/$name"; done

                sync_run 4 a $b --two-way
                grep -x 'Changes: 4 failed.' said
                files a | diff before -
                test "$(stat -c %y a/dot.)" = '2001-02-03 04:05:07.500000000 +0000'
                """
            )
        );

    [MachineFact]
    public Task A_file_that_another_client_has_open_is_replaced_after_its_close() =>
        machine.RunAsync(() =>
            RunAsync(
                """
                b=/mnt/two/open
                mkdir a $b
                echo old > /srv/two/open/doc; echo newer > a/doc; echo other > a/other
                coproc smbclient -s $state/smb.conf -U bob%secret //127.0.0.1/two
                echo 'open open/doc' >&"${COPROC[1]}"
                is_open() { smbstatus -s $state/smb.conf -L | grep open/doc; }
                eventually is_open

                sync_run 4 a $b
                grep 'doc.*has the file open' said
                test "$(cat $b/doc $b/other)" = $'old\nother'

                echo quit >&"${COPROC[1]}"
                eventually fails is_open
                sync_run 0 a $b
                same_files a $b
                """
            )
        );

    [MachineFact]
    public Task NFS_gives_the_real_directorys_ACL_and_a_run_sees_past_the_attribute_cache() =>
        machine.RunAsync(() =>
            RunAsync(
                """
                b=/mnt/nfs-cached/cached
                mkdir -p a/team /srv/nfs/cached/team
                setfacl -m d:u:ann:rwx /srv/nfs/cached/team
                echo old > a/team/doc

                sync_run 0 a $b --two-way
                getfacl /srv/nfs/cached/team/doc | grep user:ann

                cat $b/team/doc
                echo 'from another client' > /srv/nfs/cached/team/doc
                echo deleted > $b/open; exec 8< $b/open; rm $b/open
                sync_run 0 a $b --two-way
                test "$(< a/team/doc)" = 'from another client'
                test "$(ls -A a)" = $'.holdfast\nteam'
                """
            )
        );

    [MachineFact]
    public Task Renames_on_the_Linux_side_keep_the_Windows_ACL_and_may_change_only_the_case() =>
        machine.RunAsync(() =>
            RunAsync(
                """
                b=/mnt/two/renamed bob=/mnt/two-as-bob/renamed
                mkdir -p $b/hr $b/custom
                only_for ann two renamed/hr
                for path in hr/pay secret public old; do echo $path > $b/$path; done
                head -c 8K /dev/urandom > $b/case
                only_for ann two renamed/secret
                setfattr -n user.cifs.dosattrib -v 0x11000000 $b/custom
                sync_run 0 $b a --two-way
                grep 'cannot store Windows ACLs' said

                mv a/hr a/staff; echo new > a/staff/new
                mv a/secret a/edited; echo more >> a/edited
                mv a/case a/CASE; mv a/old a/OLD
                rmdir a/custom
                sync_run 0 $b a --two-way

                same_files a $b
                test ! -e /srv/two/renamed/custom
                cat $bob/public
                for path in staff/pay staff/new edited; do fails cat $bob/$path; done
                sync_run 0 $b a --two-way
                grep 'No changes' said
                """
            )
        );

    [MachineFact]
    public Task A_watch_finds_changes_on_an_SMB_server_and_survives_its_restart() =>
        machine.RunAsync(() => RestartAsync("smb", "one"));

    [MachineFact]
    public Task A_watch_finds_changes_on_an_NFS_server_and_survives_its_restart() =>
        machine.RunAsync(() => RestartAsync("nfs", "nfs"));

    [MachineFact]
    public Task A_watch_reports_a_hung_NFS_server_and_continues_when_it_responds() =>
        machine.RunAsync(() =>
            RunAsync(
                """
                served=/srv/nfs/hung server=$(< $state/nfs.group)
                mkdir a; echo first > a/first
                "$HOLDFAST" sync run a /mnt/nfs/hung --two-way --watch --json > said &
                trap "kill -CONT $server; kill $!; wait $! || true; cat said" EXIT
                state_is() { grep '"state":' said | tail -n 1 | grep "\"state\":\"$1\""; }
                eventually state_is idle

                # The first change goes unnoticed, and the second one's transfer hangs.
                for path in $served/second a/third; do
                  kill -STOP $server
                  echo new > $path
                  eventually state_is waiting
                  kill -CONT $server
                  eventually same_files a $served
                  eventually state_is idle
                done
                grep 'not responding' said
                test "$(cd a; echo *)" = 'first second third'
                """
            )
        );

    private static Task RestartAsync(string server, string share) =>
        RunAsync(
            $$"""
            served=/srv/{{share}}/watched
            mkdir -p a/sub
            for i in 1 2 3 4 5; do echo $i > a/sub/$i; done
            "$HOLDFAST" sync run a /mnt/{{share}}/watched --two-way --watch --bwlimit 1M &> said &
            trap "kill $!; wait $! || true; cat said" EXIT
            eventually same_files a $served
            echo first > $served/first
            eventually test -s a/first

            head -c 20M /dev/urandom > large; mv large a/
            is_partial() { find $served/.holdfast -name 'p*' -type f -size +0 | grep .; }
            eventually is_partial
            kill_server {{server}}
            echo meanwhile > a/sub/1; echo second > $served/second
            sleep 15
            start_{{server}}

            eventually same_files a $served
            test "$(cd a; echo * sub/*)" = 'first large second sub sub/1 sub/2 sub/3 sub/4 sub/5'
            test "$(< a/sub/1)" = meanwhile
            """
        );

    private static async Task RunAsync(string script)
    {
        var folder = AppContext.BaseDirectory;
        var start = new ProcessStartInfo("bash", ["-c", $"exec 2>&1; . {folder}Shares/shares.sh\n{script}"])
        {
            Environment = { ["HOLDFAST"] = Path.GetFullPath($"{folder}../../../../../dist/holdfast") },
        };
        var result = await TestProcess.RunAsync(start, TimeSpan.FromMinutes(12));
        Assert.True(result.ExitCode == 0, result.Output);
    }
}
