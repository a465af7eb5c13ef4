using System.Text;
using System.Text.Json;
using Holdfast.Cli.Fleet;
using Holdfast.Contracts.Helpers.Vaults;
using Holdfast.Fleet.Scripts;
using Holdfast.Workers.FleetClient;

namespace Holdfast.Cli.Tests.Fleet;

[Tier(Tier.Quick), Area(Area.Fleet)]
public sealed class FleetScriptsTests
{
    private const string Hash = "0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef";
    private const string Token = $"hff1,https://[::1]:7410,{Hash},secret";
    private const string Config = "format 1\nurl https://h:7410\nmachine m\nvault /vaults/m/\npassword p\n";

    [Theory]
    [InlineData("bash", Token, "/restic", Hash, "client")]
    [InlineData("holdfast", Token, "/restic", Hash, "restic")]
    [InlineData("shell", Token, null, Hash, "restic")]
    [InlineData("shell", Token, "restic", Hash, "restic")]
    [InlineData("shell", Token, "/restic\nid", Hash, "restic")]
    [InlineData("powershell", Token, "/restic", null, "restic-sha256")]
    [InlineData("powershell", Token, "/restic", "abc", "restic-sha256")]
    [InlineData("holdfast", $"hff1,http://h,{Hash},secret", null, null, "token")]
    public void Bad_input_gives_no_enrollment(string client, string token, string? restic, string? hash, string code)
    {
        var error = Assert.Throws<HoldfastException>(() => FleetScripts.Enrollment(client, token, "CA", restic, hash));

        Assert.Equal($"fleet.{code}-invalid", error.Code);
    }

    [Fact]
    public void A_PowerShell_script_is_ASCII_whatever_the_path_of_restic()
    {
        var script = FleetScripts.Enrollment("powershell", Token, "CA", @"C:\Büro\restic.exe", Hash).Script!;

        Assert.True(script.All(char.IsAscii));
        Assert.Contains("(67,58,92,66,252,", script);
    }

    [Theory]
    [InlineData("holdfast", "linux", "/it's", @"sudo holdfast fleet restore 0123abcd '/it'\''s' '/a’$b'")]
    [InlineData("restic", "macos", "/t", "sudo sh /opt/holdfast-fleet/holdfast-fleet.sh restore 0123abcd /t '/a’$b'")]
    [InlineData("restic", "windows", @"C:\it's\", @"holdfast-fleet.ps1"" restore '0123abcd' 'C:\it''s\' '/a’’$b'")]
    public void Restore_commands_are_quoted_for_the_machines_shell(string client, string os, string target, string end)
    {
        var commands = FleetScripts.Restore("pc7", client, os, new("0123abcd", target, ["/a’$b"]));

        Assert.EndsWith(end, commands.OnMachine);
        Assert.Contains("holdfast fleet add pc7 --replace", commands.OnReplacement[0]);
        Assert.EndsWith(commands.OnMachine, commands.OnReplacement[^1]);
    }

    [Theory]
    [InlineData("--delete", "/t", "/a")]
    [InlineData("0123abcd", "-t", "/a")]
    [InlineData("0123abcd", "/t", "--delete")]
    [InlineData("0123abcd", "/t", "/a\nb")]
    public void Bad_input_gives_no_restore_command(string snapshot, string target, string path) =>
        Assert.Throws<HoldfastException>(() =>
            FleetScripts.Restore("m", "holdfast", "linux", new(snapshot, target, [path]))
        );

    [Fact]
    public void An_edited_configuration_may_have_comments_spaces_and_CRLF()
    {
        var config = MachineConfig.Parse(
            Config.Replace("\n", "\r\n") + "# allow restores\n\n allow\t commands ",
            "config"
        );

        Assert.Equal(["commands"], config.Allowed);
        Assert.Equal(Config + "allow commands\n", config.Format());
    }

    [Theory]
    [InlineData("format 1", "format 2", "format 1")]
    [InlineData("password p", "", "password")]
    [InlineData("password p", "password p\nallow everything", "line 6")]
    [InlineData("password p", "password p\nmachine other", "line 3")]
    [InlineData("https:", "http:", "url")]
    public void A_wrong_configuration_is_refused(string from, string to, string named) =>
        Assert.Contains(
            named,
            Assert.Throws<HoldfastException>(() => MachineConfig.Parse(Config.Replace(from, to), "config")).Message
        );

    [Fact]
    public void A_machines_text_cannot_move_the_cursor_forge_a_line_or_reverse_text() =>
        Assert.Equal(@"é\x1b[2J\x0a\u202e\ufdd4", FleetText.Escape("é\e[2J\n\u202e\ufdd4"));

    [Fact]
    public void A_long_output_keeps_its_summary_and_fits_a_report()
    {
        var summary = new ImageRestoreSummaryLine("summary", "a", "/disk", 1, 1, 0, 0, false, 0);
        var report = new JobReport { Summary = summary };

        for (var line = 0; line < 300; line++)
            report.Log(new string('€', 1000));

        var last = report.ToString().Split('\n')[^2];
        Assert.Equal(summary, JsonSerializer.Deserialize(last, RunLinesJson.Default.ImageRestoreSummaryLine));
        Assert.InRange(Encoding.UTF8.GetByteCount(report.ToString()), 100_000, 256 * 1024);
    }

    [Fact]
    public async Task A_download_replaces_no_file_and_leaves_nothing_when_it_fails()
    {
        using var temp = new TempDirectory();
        File.WriteAllText(temp["old"], "kept");

        var exists = await Assert.ThrowsAsync<HoldfastException>(() =>
            NewFile.WriteAsync(temp["old"], _ => Task.CompletedTask)
        );
        await Assert.ThrowsAsync<HoldfastException>(() =>
            NewFile.WriteAsync(temp["new"], _ => throw new IOException("lost"))
        );

        Assert.Equal("file.exists", exists.Code);
        Assert.Equal("kept", File.ReadAllText(Assert.Single(Directory.GetFiles(temp.Path))));
    }
}
