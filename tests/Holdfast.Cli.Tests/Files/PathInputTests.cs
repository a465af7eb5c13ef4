using System.Text;

namespace Holdfast.Cli.Tests.Files;

[Tier(Tier.Quick), Area(Area.Backup)]
public sealed class PathInputTests : FileCommandTest
{
    [Fact]
    public async Task Names_may_begin_with_an_at_sign_or_a_dash()
    {
        Scratch.Write("@home/b", "two");
        Scratch.Write("@home/@eaDir/c", "three");
        Scratch.Write("-x", "four");

        await ShellAsync("holdfast backup @home --exclude @eaDir -- -x");

        Assert.Equal(["/-x", "/@home", "/@home/b"], (await SucceedsAsync("ls", "latest")).Lines);
    }

    [Fact]
    public async Task Names_that_are_not_UTF8_work_in_every_position()
    {
        var output = await ShellAsync(
            """
            n=$'caf\xe9'; mkdir -p $n/$n; cd $n; echo x | tee $n/$n $n/skip$n; echo skip$n > list$n
            holdfast backup $n --exclude-file list$n
            holdfast backup $n --exclude skip$n --json
            touch $n/extra
            holdfast restore latest:/$n --path "$PWD/$n" --target $n --delete
            test -e $n/skip$n -a ! -e $n/extra
            holdfast restore latest --target out$n/ --include $n/$n
            holdfast dump latest '/caf\xe9/caf\xe9' --target dump$n
            cmp out$n/$n/$n dump$n
            """
        );

        Assert.Contains("\"files_unmodified\":1", output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(65001, true, "\r\n")]
    [InlineData(65001, false, "\r")]
    [InlineData(1252, false, "\r\n")]
    [InlineData(1200, true, "\r\n")]
    [InlineData(1200, false, "\r\n")]
    [InlineData(1201, false, "\n")]
    [InlineData(12000, true, "\n")]
    public async Task Lists_and_exclude_files_are_decoded(int codePage, bool mark, string newline)
    {
        var encoding = CodePagesEncodingProvider.Instance.GetEncoding(codePage) ?? Encoding.GetEncoding(codePage);
        Scratch.Write("data/Büro/b", "two");
        Scratch.Write("data/Büro/5€", "private");
        var verbatim = Scratch.Write("data/Süd", "three");

        await SucceedsAsync(
            "backup",
            "--files-from",
            Save("list", $"{Data}/Büro", $"{Data}/a"),
            "--files-from-verbatim",
            Save("verbatim", verbatim),
            "--exclude-file",
            Save("excludes", "# comment", "5€")
        );
        await SucceedsAsync("restore", $"latest:{Data}/", "--target", Scratch["out/"]);

        Assert.Equal(["Büro/b", "Süd", "a"], FilesIn("out"));

        string Save(string name, params string[] lines)
        {
            var text = (mark ? "\uFEFF" : "") + string.Join(newline, lines) + newline;
            File.WriteAllBytes(Scratch[name], encoding.GetBytes(text));
            return Scratch[name];
        }
    }

    [Fact]
    public async Task An_exclude_file_with_zero_bytes_is_refused_and_an_unset_variable_is_reported()
    {
        await FailsAsync("pattern.file", "backup", Data, "--exclude-file", Scratch.Write("raw", "first\0second\0"));

        var ran = await SucceedsAsync("backup", Data, "--exclude-file", Scratch.Write("unset", "$RECYCLE.BIN"));

        Assert.Contains("$RECYCLE is not set", ran.Error, StringComparison.Ordinal);
    }
}
