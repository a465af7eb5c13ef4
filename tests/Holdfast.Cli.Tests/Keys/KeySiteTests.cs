using Holdfast.Cli.Tests.Compatibility.StoredState;

namespace Holdfast.Cli.Tests.Keys;

/// <summary>Real agents on hosts in private namespaces. Each test has its own sandbox.</summary>
[Slow]
[Tier(Tier.Integration), Area(Area.Disaster)]
public sealed class KeySiteTests : IAsyncLifetime
{
    private readonly ArchiveSandbox _sandbox = new();

    public Task InitializeAsync() => _sandbox.InitializeAsync();

    public Task DisposeAsync() => _sandbox.DisposeAsync();

    [RootFact]
    public Task The_password_of_a_vault_reveals_no_key_and_the_recovery_key_recovers_a_volume_from_outside() =>
        RunAsync(
            """
            power_on c d
            on c holdfast cluster create lab --address 10.77.0.13 --profile wan --no-management
            mkdir tree; echo original >tree/file; truncate -s 16M disks/lab.img; mkfs.ext4 -q -d tree disks/lab.img
            sealed=(--vault /run/site/sealed --password-file /run/site/password)
            on c holdfast apply --wait -f - <<'YAML'
            roles:
              lab: { resources: { disk: { type: disk, device: /run/site/disks/lab.img, target: /srv/lab, fence: lease } } }
            ---
            { kind: Job, name: lab-files, run: backup, user: root, placement: { with: lab }, paths: [/srv/lab],
              vault: /run/site/sealed, password-file: /run/site/password }
            ---
            { kind: Job, name: state, run: backup, user: root, paths: [/var/lib],
              vault: /run/site/sealed, password-file: /run/site/password }
            ---
            { kind: Job, name: other, run: command, user: root, command: ['true'], environment: { TOKEN: planted-4711 } }
            YAML
            for name in plain sealed; do holdfast vault init --vault /run/site/$name; done
            trust=hosts/c/holdfast/trust
            secrets=("$(<$trust/cluster.key)" 'PRIVATE KEY' planted-4711)

            # The search finds each of them without a recovery key.
            on c holdfast recover protect --vault /run/site/plain
            read_vault plain >found
            for secret in "${secrets[@]}"; do grep -qaF "$secret" found; done
            on c holdfast cluster backup /run/site/keyless.backup

            first=$(holdfast recover key create first.key --json | jq -r .fingerprint)
            second=$(holdfast recover key create second.key --json | jq -r .fingerprint)
            openssl pkey -in first.key -pubout -outform DER | sha256sum | grep "^$first"
            refused recovery-key.not-written holdfast recover key create first.key
            refused usage.confirmation-required on c holdfast recover key set /run/site/first.key
            on c holdfast recover key set /dev/stdin --saved <first.key
            on c holdfast cluster restore /run/site/keyless.backup --yes
            on c holdfast recover key verify /run/site/first.key
            refused recovery-key.wrong on c holdfast recover key verify /run/site/second.key

            # An earlier build asks for the keys like this, and would store them unsealed.
            says manifest.key-changed curl -s --unix-socket /run/hosts/c/holdfast/agent.sock http://agent/v1/cluster-keys
            for _ in 1 2; do says "sealed to recovery key $first" on c holdfast recover protect "${sealed[@]}"; done
            [[ $(on c holdfast access list | grep -c -- -sealed-) == 1 ]]
            on c holdfast job run lab-files --wait
            on c holdfast job run state --wait
            says 'are excluded' on c holdfast backup /var/lib/holdfast "${sealed[@]}"
            read_vault sealed >found
            grep -qaF recovery-key.set found
            for secret in "${secrets[@]}" "$(secret_line first.key)"; do absent -q "$secret" found; done
            absent -r "$(secret_line first.key)" hosts/c

            on c sh -c 'echo damaged >/srv/lab/file'
            recovery=(on d holdfast recover volume lab --yes --no-safety-copy "${sealed[@]}")
            refused "needs the recovery key $first" "${recovery[@]}"
            refused "has only $second" "${recovery[@]}" --recovery-key-file /run/site/second.key
            on c cat /srv/lab/file | same <(echo damaged)
            says "needs the recovery key $first" "${recovery[@]}" --recovery-key-file /run/site/first.key
            eventually on c grep original /srv/lab/file
            absent -r "$(secret_line first.key)" hosts/d

            refused recovery-key.changed on c holdfast recover key set /run/site/second.key --saved
            says "Keep the private key $first" on c holdfast recover key set /run/site/second.key --saved --replace
            on c holdfast recover protect "${sealed[@]}"
            [[ $(holdfast recover runbook "${sealed[@]}" | grep -cE "^\| .($first|$second). \|") == 2 ]]
            cat first.key second.key | says "needs the recovery key $second," "${recovery[@]}" --dry-run --recovery-key-file /dev/stdin
            on c holdfast audit --json | grep -F "PUT /v1/recovery-key/$second"
            on c holdfast recover key remove
            test ! -e hosts/c/holdfast/recovery-key.pub
            says 'gives root access' on c holdfast recover protect "${sealed[@]}"
            """
        );

    [Postgres15Fact]
    [Area(Area.Upgrade)]
    public Task A_released_cluster_gets_a_key_only_after_its_upgrade_and_coverage_points_out_its_manifests() =>
        RunAsync(
            """
            power_on a b appliance
            eventually all_nodes_are_up
            key=$(holdfast recover key create office.key --json | jq -r .fingerprint)
            refused format.not-yet on a holdfast recover key set /run/site/office.key --saved
            eventually says 'gives root access to the cluster' on a holdfast coverage
            recover a protect
            restic --no-cache -r appliance/vaults/office -p password dump latest / | grep -aF '"version":1'
            recover appliance storage --volumes data/disk --dry-run

            eventually on a holdfast cluster upgrade --finish
            on a holdfast recover key set /run/site/office.key --saved
            eventually test -s hosts/b/holdfast/recovery-key.pub
            recover b protect
            eventually says 'Newer ones are sealed' on a holdfast coverage
            refused "$key" recover appliance storage --volumes data/disk --dry-run
            refused 'roles are not verified' recover appliance site --drill --yes
            recover appliance storage --volumes data/disk --dry-run --recovery-key-file /run/site/office.key
            """
        );

    [RootFact]
    [Area(Area.Management)]
    public Task A_certificate_reaches_nodes_that_join_later_or_were_down_and_yields_to_door_pem() =>
        RunAsync(
            """
            power_on c d e
            on c holdfast cluster create lab --address 10.77.0.13 --profile wan --no-management
            create_authority
            for name in first second own; do issue $name; done
            name=(--name console.example.org)

            refused certificate.wrong-name set_certificate first
            set_certificate first "${name[@]}" --dry-run
            refused certificate.not-set on c holdfast cluster certificate remove
            on c holdfast cluster backup /run/site/before.backup
            set_certificate first "${name[@]}"
            serves c first
            on c holdfast cluster restore /run/site/before.backup --yes
            join d; join e
            for host in c d e; do eventually serves $host first; pinned $host; done
            eventually sh -c "[ \$(HOLDFAST_RUN=/run/hosts/c/holdfast holdfast node list | grep -cE 'votes|leads') = 3 ]"

            cut_power e
            cat own.crt own.key >hosts/d/holdfast/trust/door.pem
            eventually set_certificate second "${name[@]}" --dry-run
            set_certificate second "${name[@]}" 2>&1 | tee said
            grep -F 'Node d keeps its trust/door.pem' said
            grep -F 'Node e did not respond' said
            serves c second
            serves d own
            power_on e
            eventually serves e second
            rm hosts/d/holdfast/trust/door.pem
            serves d second
            eventually says '["cluster","cluster","cluster"]' sh -c \
              'HOLDFAST_RUN=/run/hosts/d/holdfast holdfast cluster certificate show --json | jq -c "[.nodes[].source]"'

            on c holdfast cluster backup /run/site/after.backup
            { on c holdfast cluster certificate show --json; on c holdfast audit --json; on c holdfast events; } >shown
            grep -F 'PUT /v1/console-certificate' shown
            absent -r --exclude=console.pem "$(secret_line second.key)" shown after.backup hosts/[cde] /run/scratch/[cde].log
            stat -c %a hosts/e/holdfast/trust/console.pem | same <(echo 600)

            on d holdfast cluster certificate remove
            for host in c d e; do eventually test ! -e hosts/$host/holdfast/trust/console.pem; eventually pinned $host; done
            refused '' serves c second
            """
        );

    private Task<string> RunAsync(string script) =>
        _sandbox.RunAsync($". '{Path.Join(Repository.Root, "tests/Holdfast.Cli.Tests/Keys/keys.sh")}'\n{script}");
}
