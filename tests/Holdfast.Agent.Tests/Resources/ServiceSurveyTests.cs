using Holdfast.Agent.Resources.DataIdentity;
using Holdfast.Agent.Resources.Services;
using Holdfast.Cluster.Data;
using Holdfast.Contracts.Nodes;

namespace Holdfast.Agent.Tests.Resources;

[Tier(Tier.Quick), Area(Area.Resources)]
public sealed class ServiceSurveyTests
{
    [Fact]
    public void Digests_follow_the_content_and_leave_out_what_is_no_configuration()
    {
        using var etc = new TempDirectory();
        foreach (var name in (string[])["a.conf", "b.conf", "a.conf~", "a.conf.dpkg-old", "own.conf"])
            File.WriteAllText(Path.Join(etc.Path, name), name == "b.conf" ? "password=other" : "password=secret");
        File.CreateSymbolicLink(Path.Join(etc.Path, "link"), "/srv/only-on-the-owner");

        var digests = new ConfigurationDigests(path => Path.GetFileName(path) == "own.conf").Read([etc.Path, "/none"]);

        Assert.Equal(["a.conf", "b.conf", "link"], digests.Keys.Select(Path.GetFileName));
        Assert.Equal(3, digests.Values.Distinct().Count());
        Assert.All(digests.Values, digest => Assert.Matches("^[0-9a-f]{8}$", digest));
    }

    [Fact]
    public void A_backup_file_counts_where_the_server_loads_it()
    {
        using var etc = new TempDirectory();
        var backup = Path.Join(Directory.CreateDirectory(etc["sites-enabled"]).FullName, "default.bak");
        File.WriteAllText(backup, "server {}");

        Assert.Equal([backup], new ConfigurationDigests(_ => false).Read([etc.Path]).Keys);
    }

    [Fact]
    public void A_large_directory_has_one_digest_that_changes_with_any_file()
    {
        using var etc = new TempDirectory();
        foreach (var number in Enumerable.Range(0, ConfigurationDigests.MostNamedFiles + 1))
            File.WriteAllText(Path.Join(etc.Path, $"{number}"), "same");
        var reader = new ConfigurationDigests(_ => false);
        var before = Assert.Single(reader.Read([etc.Path]));

        File.WriteAllText(Path.Join(etc.Path, "99"), "changed");

        Assert.NotEqual(before.Value, reader.Read([etc.Path])[etc.Path]);
    }

    [Theory]
    [InlineData("/var/lib/app/app.db", false, true, "/var/lib/app")]
    [InlineData("/var/lib/redis", true, false, "/var/lib/redis")]
    [InlineData("/var/lib/app/app.db", false, false, null)]
    [InlineData("/opt/app/error.log.1", false, true, null)]
    [InlineData("/var/lib/nginx/body/1 (deleted)", false, true, null)]
    [InlineData("/", true, false, null)]
    public void Only_files_that_look_like_data_count(string path, bool isDirectory, bool isWritable, string? place) =>
        Assert.Equal(place, DataPlaceReader.PlaceOf(new(path, "8:1", isDirectory, isWritable)));

    [Theory]
    [InlineData("disk,/var/lib/new", true)]
    [InlineData("/var/lib/cache", true)]
    [InlineData("/var/lib/cache,/var/lib/new", false)]
    public void A_program_may_use_the_places_that_it_used_beside_its_disk(string found, bool matches)
    {
        var role = TestRole.Of("{ type: process, command: [app] }");
        var record = DataRecords.Expect(role.Name, role.Resources[0], DataKind.DataPlaces, "disk", "/var/lib/cache");

        Assert.Equal(matches, record.Matches([.. found.Split(',')]));
    }

    [Theory]
    [InlineData("online", "online", false, RehearsalVerdicts.Works)]
    [InlineData("skipped", "online", false, RehearsalVerdicts.PartlyTested)]
    [InlineData("online", "skipped", false, RehearsalVerdicts.NotTested)]
    [InlineData("online", "skipped", true, RehearsalVerdicts.Differs)]
    [InlineData("online", "failed", true, RehearsalVerdicts.Failed)]
    public void A_rehearsal_says_only_what_it_tested(string disk, string server, bool differs, string verdict)
    {
        var role = TestRole.Of("{ type: service, service: nginx }");
        RehearsedResource[] results =
        [
            new("data", "disk", disk, null, ""),
            new(role.Resources[0].Name.Value, "service", server, null, ""),
        ];

        Assert.Equal(verdict, RehearsalVerdicts.Of(role, results, differs));
    }
}
