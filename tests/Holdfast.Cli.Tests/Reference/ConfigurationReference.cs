using Holdfast.Agent.Declarations;
using Holdfast.Cluster.Roles;
using Holdfast.Configuration;
using Holdfast.Contracts.Policies;
using Holdfast.Management.Policies;
using PolicyText = Holdfast.Configuration.PolicyText;

namespace Holdfast.Cli.Tests.Reference;

/// <summary>Describes the YAML keys. The defaults are those that the reader gives to a minimal role.</summary>
internal static class ConfigurationReference
{
    private const string Minimal =
        "roles: { r: { resources: { p: { type: process, command: [x], probes: [{ tcp: 'a:1' }] } } } }";

    public static string Generate()
    {
        var role = DeclarationReader.Read(Minimal, "minimal.yaml", nodes: null).Roles[0];
        var resource = role.Resources[0];
        return new MarkdownPage("Configuration keys")
            .Add(
                """
                `holdfast apply -f FILE` reads YAML documents separated by `---`. A document holds `roles` (a map by
                name), or has a `kind` and a `name`. The kinds are `Job`, `Calendar`, `Policy`, `Sync`, `Vault`,
                `Channel`, `AlertRule`, `Report`, `User`, `SignIn` and `Settings`. The last two have no name. Unknown
                keys are refused. A *reference* names a [secret](../guides/configuration-in-git.md#refer-to-secrets).
                `holdfast config check FILE` validates a file without a cluster.

                [Values](values.md) lists the forms of sizes, durations, booleans, times and schedules.
                """
            )
            .Add(Role(role))
            .Add(Resource(resource))
            .Add(Probe(resource.Probes[0]))
            .Add(Jobs)
            .Add(Policies)
            .Add(Syncs)
            .Add(ObjectReference.Text)
            .ToString();
    }

    private const string Header = "| Key | Description | Default |\n| --- | --- | --- |";

    private static string Role(RoleSpec role) =>
        $"""
            ## Role

            {Header}
            | `resources` | The role's resources, as a map by name. | none |
            | `mode` | `single`, or `everywhere` to run on every possible owner. | `{PolicyText.Format(role.Mode)}` |
            | `desired` | `online` or `offline`. | `{PolicyText.Format(role.Desired)}` |
            | `possible-owners` | Nodes that may own the role. | all members |
            | `preferred-owners` | Preferred nodes, best first. | none |
            | `affinity` | Roles to run with: `[db]` is required, `[prefer db]` is a preference. | none |
            | `anti-affinity` | Roles to stay apart from, in the same form. | none |
            | `shared-volumes` | [Cluster shared volumes](../guides/shared-volumes.md) that must be mounted where the role runs. | none |
            | `standby-of` | A [replicated database](../guides/replicated-postgresql.md). The role runs on one of its standbys, or on its primary while there is none. | none |
            | `failback` | `never`, `at-once` (alias `immediate`), `window 02:00-04:00` (UTC), `when-idle` or `ask` (alias `manual`). | `{PolicyText.Format(
                role.Failback
            )}` |
            | `restarts` | Restarts on one node before the role fails over. | `{PolicyText.Format(role.Restarts)}` |
            | `failovers` | Failovers for resource failures before the role is failed. | `{PolicyText.Format(
                role.Failovers
            )}` |
            | `quarantine` | Delay before a failed role is retried (1m to 30d), `until-started`, or [`default`](../guides/highly-available-service.md#restarts-and-retries). | `{PolicyText.FormatQuarantine(
                role
            )}` |
            | `start-tier` | Lower tiers are online before higher ones start (0 to 1000). | {role.StartTier} |
            | `priority` | Higher starts first within a tier and wins anti-affinity (-1000 to 1000). | {role.Priority} |
            | `weight` | The role's load when roles are balanced (0 to 1000). | {role.Weight} |
            """;

    private static string Resource(ResourceSpec resource) =>
        $"""
            ## Resource

            {Header}
            | `type` | A [resource type](resource-types.md), which defines the other keys. | required |
            | `depends-on` | Resources of the role that start before this one and stop after it. | none |
            | `probes` | A list of health [probes](#probe). | none |
            | `idle` | A probe that passes while the resource is unused, for `failback: when-idle`. | none |
            | `critical` | With `false`, a failure of this resource does not fail or move the role. | `true` |
            | `start-timeout` | Time to come online (100ms to 1d). | `{Durations.Format(resource.StartTimeout)}` |
            | `stop-timeout` | Time to stop before it is killed (100ms to 1d). | `{Durations.Format(
                resource.StopTimeout
            )}` |
            | `desired` | `online` or `offline`. | `{PolicyText.Format(resource.Desired)}` |
            """;

    private static string Probe(ProbeSpec probe) =>
        $"""
            ## Probe

            A probe has exactly one of the first three keys.

            {Header}
            | `tcp` | `HOST:PORT` must accept a connection. | |
            | `http` | A GET of this URL must return a status from 200 to 399. | |
            | `command` | This command, run as the resource's user, must exit with 0. | |
            | `for` | `liveness` (failure restarts the resource), `readiness` (gates the start) or `both`. | `both` |
            | `interval` | Pause between probes (20ms to 1h). | `{Durations.Format(probe.Interval)}` |
            | `timeout` | Time for one answer (20ms to 10m). | `{Durations.Format(probe.Timeout)}` |
            | `threshold` | Consecutive failures before the probe counts as failed. | {probe.Threshold} |
            """;

    private const string Jobs = $"""
        ## Job

        A job accepts the keys of its [kind](job-kinds.md), a resource's `stop-timeout`, and a role's
        `possible-owners`, `failback`, `weight`, `priority` and `desired`. `placement` is `any` (the default) or a map:

        {Header}
        | `preferred` | Nodes to run on while they are up. The job returns to them between runs, unless it has another `failback` than `when-idle`. | none |
        | `required` | The only nodes to run on. | all members |
        | `with` | A role; the job runs on that role's owner. | none |

        ## Calendar

        {Header}
        | `days` | Days in the calendar, written like a job's `days`. | required |
        | `except` | Days to exclude. | none |
        """;

    private static string Policies =>
        $"""
            ## Policy

            See [backup policies](../guides/backup-policies.md). The name has at most {Policy.LongestName} characters.

            {Header}
            | `items` (or `things`) | A list of [protected items](#protected-item). | required without `fleet` |
            | `fleet` | A list of [fleet items](#fleet-item). Needs record format 3. | none |
            | `vaults` | Registered vaults. Each receives every item, and copies from fleet machines. | required with `items` |
            | `copies` | A list of [copies](#copy). Needs record format 5. | none |
            | `schedule` | A job schedule, or a map: `when`, `preferred`, `required` and a job's scheduling keys. | required |
            | `user` | The account that the jobs run as. | `nobody` |
            | `retention` | A map: `keep` (as in a prune job), `when` (default weekly), `delay` (undo period). | keep all |
            | `verification` | See [verification](#verification). | none |
            | `rpo` | Recovery point objective: the maximum age of the newest snapshot. | implied by the schedule |
            | `rto` | Recovery time objective. | none |
            | `consistency` | The minimum consistency of its backups: `live`, `crash` or `application`. | `live` |
            | `alert-channels` | Channels for this policy's alerts. | those of the alert rules |
            | `id` | The first name of a [renamed policy](../guides/change-a-policy.md#rename-a-policy). | its name |
            | `description` | Free text. | none |
            | `suspended` | With `true`, the policy's jobs stay offline. | `false` |
            | `revision` | Refuse the change if the stored policy has another revision. | none |

            ### Protected item

            {Header}
            | `directory` (or `tree`), `image` | The absolute path of a directory, or of a device or image file. | |
            | `volume`, `database` | A name from the inventory; `*` and `?` are wildcards. | |
            | `shared-volume` | Likewise, a shared volume or a role's disk. Unlike `volume`, it follows the role. | |
            | `node` | The node, or a pattern. On its own it protects the whole node. | every node that has the item |
            | `machine` | A node or a pattern, for a bootable [machine backup](../guides/machine-backup.md). | |
            | `cluster` | `"*"`, for its [manifest](../guides/prepare-for-disaster.md#protect-the-cluster). | |
            | `with` | The role that the item moves with. | none |
            | `exclude`, `iexclude` | Patterns to exclude. Those of `iexclude` ignore case. | none |
            | `exclude-file`, `iexclude-file` | Files of such patterns, on the node that runs the backup. | none |
            | `exclude-if-present` | Marker files that exclude their directory: `NAME` or `NAME:HEADER`. | none |
            | `exclude-caches` | `on` excludes directories with a `CACHEDIR.TAG` file. | `off` |
            | `exclude-larger-than` | The size above which a file is excluded. | no limit |
            | `sql-server` | Experimental. A [SQL Server database](sql-server.md) to stage in the directory. | none |
            | `allow-empty` | `on` accepts a source that has become empty, is fully excluded or is only a symlink. | `off` |
            | `file-systems` | Match only volumes with these file systems. | any |
            | `server` | For a database outside the inventory: `engine`, `data`, `spool`, `user`, `programs`. [MariaDB and MySQL](mariadb-and-mysql.md#settings) also take `socket`, `binary-log`, `option-file`, `password-secret`, `clone-directory` and `accept-statements`. | none |

            ### Copy

            A [copy](../guides/off-site-copies.md) gets its snapshots from the first entry of `vaults`. Those of fleet
            machines come from the fleet server, by default after each backup.

            {Header}
            | `vault` | A registered vault. | required |
            | `schedule` | A job schedule. | three times in each RPO, and at least hourly |
            | `window` | When copying may run, as in a job. | any time |
            | `bandwidth` | The upload limit per second for each item. | none |
            | `retention` | As in the policy. An empty map keeps everything. | the policy's |
            | `rpo` | The maximum age of the newest copy, from `3m`. | the policy's, plus what `schedule` implies |

            ### Fleet item

            It needs `machines` or `label`, and one of `paths`, `command`, `whole-machine`, `image` and `database`.
            The [guide](../guides/backup-policies.md#fleet-items) lists the keys of a policy that apply to it.

            {Header}
            | `name` | Identifies its snapshots for retention. Unique in the policy. | its kind, such as `files` |
            | `machines` | A machine's name; `*` and `?` are wildcards. | any |
            | `label` | A label that the machines must have. | any |
            | `paths` | Absolute paths, such as `/home` or `'C:\Users'`. | |
            | `command`, `file` | A one-line shell command, and the file name under which its output is saved. | |
            | `min-size` | The size, such as `10M`, below which the command's output is incomplete. | none |
            | `sql-server` | Experimental. A [SQL Server database](sql-server.md) to stage in the only path. | none |
            | `whole-machine` | `on` backs up a Linux machine with its disk layout. | `off` |
            | `image` | The absolute path of a device or image file. | |
            | `database`, `data` | The name of a database server, and its data directory. | |
            | `engine` | `postgresql`, `mariadb` or `mysql`. | `postgresql` |
            | `exclude` | Patterns to exclude from `paths` or `whole-machine`. | none |
            | `allow-empty` | `on` accepts a backup without any file, or an empty dump. | `off` |

            ### Verification

            {Header}
            | `check` | Schedule of vault checks, or `off`. | daily |
            | `read` | Data that a check reads: `10%`, `50G`, `1/7` or `none`. | all in 30 days; `95M` on S3, rclone |
            | `verify` (or `proof`) | Schedule of test restores. | never |
            | `scratch` | Directory for test restores. | required with `verify` |
            | `sample` | Amount to restore, such as `500M`. | everything |
            | `max-age` | Maximum age of the last successful test restore. | none |
            | `boot` | `on` also [boots each image](../guides/start-a-vm.md#verify-backups-by-booting-them). | `off` |
            | `boot-expect` | Text that the guest must print on its serial port. | power button test |
            | `boot-timeout` | How long the guest may take. | `10m` |
            | `boot-memory`, `boot-firmware`, `boot-disk-bus` | The guest's hardware, as in `vm start`. | `2G`, `auto`, `sata` |
            """;

    private const string Syncs = $"""
        ## Sync

        See [sync in a cluster](../guides/sync.md#sync-in-a-cluster). The name must differ from those of roles and jobs.

        {Header}
        | `rule` | `mirror`, `copy`, `newer-only` or `multi-way` (or `two-way`). | required |
        | `source` | The endpoint that a one-way rule copies from. | required for one-way rules |
        | `endpoints` | Two to 16 [endpoints](#endpoint), as a map by name. | required |
        | `user` | The account of all endpoints. Only root preserves the owners of files. | `nobody` |
        | `exclude` | Up to 200 patterns, as in backups. | none |
        | `bandwidth` | Limit per second for the whole sync. A lower limit of the session's node applies instead. | unlimited |
        | `keep-versions` | How long overwritten and deleted files can be restored, from `1d` to `3650d`. Frequent versions of a file are [thinned](../design/sync.md#kept-versions). | `30d` |
        | `keep-size` | The most space that kept versions [may take](../guides/sync.md#undo-a-change) on each endpoint's file system. Needs record format 3. | a fifth of the file system |
        | `numeric-ids` | Copy owners and ACLs as numbers, instead of [by name](../guides/sync.md#owners). | `false` |
        | `brake` | A map of [limits](#brake). `off` applies every change without confirmation, even if a source is empty. | on |
        | `locking` | [Locks files](../guides/sync-shares.md#lock-open-files) across endpoints. Needs a multi-way monitor and `user: root`. | `false` |
        | `schedule` | `monitor`, or a job's schedule. | `monitor` |
        | `timezone`, `window`, `blackout` | When it may work, as for a job. | always |
        | `days`, `exclude-days`, `missed`, `late`, `jitter`, `retries`, `concurrency` | As for a job; not for monitors. | |
        | `placement`, `failback` | Where the session runs, as for a job. | any member |
        | `desired` | `offline` stops the session and the endpoints' workers. | `online` |

        ### Endpoint

        {Header}
        | `node` | A member or client machine. | this or `role` |
        | `role` | A role, whose current owner has the directory. | this or `node` |
        | `path` | An absolute path without symlinks. | required |
        | `user` | The account that reads and writes this endpoint. | the sync's `user` |

        ### Brake

        {Header}
        | `max-deletions` | More deletions than this at one endpoint wait for confirmation. | `1000` |
        | `max-percent` | The same for the share of an endpoint's files that is deleted or overwritten. | `50` |
        """;
}
