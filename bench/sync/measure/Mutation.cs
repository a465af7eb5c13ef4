namespace Holdfast.Bench.Sync;

/// <summary>Changes the mixed tree, in the same way every time.</summary>
internal sealed class Mutation(string root)
{
    private static readonly DateTime Modified = DateTime.UnixEpoch.AddSeconds(1_701_000_000);

    private readonly Random _random = new(1);

    public void Apply()
    {
        var large = Files("big");
        for (var i = 0; i < large.Length - 1; i++)
        {
            if (i % 2 == 0)
                Insert(large[i], [Noise(100, 20_000), Noise(100, 20_000), Noise(100, 20_000)]);
            else
                Overwrite(large[i]);
        }

        ChangeSmallFiles();
        File.Move(large[^1], Path.Combine(root, "big", "renamed.bin"));
        Directory.Move(Path.Combine(root, "src", "d00"), Path.Combine(root, "src", "renamed"));
    }

    private void ChangeSmallFiles()
    {
        var files = Files("src");
        var text = files.Take(100).SelectMany(File.ReadAllBytes).ToArray();
        _random.Shuffle(files);
        var added = Directory.CreateDirectory(Path.Combine(root, "src", "new")).FullName;
        for (var i = 0; i < files.Length / 100; i++)
        {
            var (edited, touched, removed) = (files[3 * i], files[(3 * i) + 1], files[(3 * i) + 2]);
            Insert(edited, [Excerpt(text, 64)]);
            File.SetLastWriteTimeUtc(touched, Modified);
            if (i % 2 == 0)
                File.Delete(removed);
            else
                File.Move(removed, Path.ChangeExtension(removed, "moved.txt"));
            File.WriteAllBytes(Path.Combine(added, $"n{i:0000}.txt"), Excerpt(text, _random.Next(200, 20_000)));
        }
    }

    /// <summary>Inserts the pieces at random offsets, which shifts all data behind them.</summary>
    private void Insert(string path, byte[][] pieces)
    {
        var content = File.ReadAllBytes(path);
        using (var file = File.Create(path))
        {
            var previous = 0;
            foreach (var (offset, piece) in pieces.Select(_ => _random.Next(content.Length)).Order().Zip(pieces))
            {
                file.Write(content.AsSpan(previous..offset));
                file.Write(piece);
                previous = offset;
            }

            file.Write(content.AsSpan(previous));
        }

        File.SetLastWriteTimeUtc(path, Modified);
    }

    private void Overwrite(string path)
    {
        using (var file = File.OpenWrite(path))
        {
            for (var i = 0; i < 16; i++)
            {
                var piece = Noise(4096, 65_536);
                file.Position = _random.NextInt64(file.Length - piece.Length);
                file.Write(piece);
            }
        }

        File.SetLastWriteTimeUtc(path, Modified);
    }

    private byte[] Noise(int shortest, int longest)
    {
        var bytes = new byte[_random.Next(shortest, longest)];
        _random.NextBytes(bytes);
        return bytes;
    }

    private byte[] Excerpt(byte[] text, int length) =>
        text.AsSpan(_random.Next(text.Length - length), length).ToArray();

    private string[] Files(string directory) =>
        [
            .. Directory
                .GetFiles(Path.Combine(root, directory), "*", SearchOption.AllDirectories)
                .Order(StringComparer.Ordinal),
        ];
}
