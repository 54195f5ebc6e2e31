using System.Net;
using System.Security.Cryptography;
using System.Text;
using Workbook.Draw;

namespace Workbook.Bitcoin;

/// <summary>Proof of work to play with: edit a text and a nonce, and watch their hash.</summary>
/// <param name="Text">The block's contents.</param>
/// <param name="Nonce">The number that is appended to the text before hashing.</param>
[TypeFormatterSource]
public sealed record HashPuzzle(string Text, int Nonce = 0) : IDisplay
{
    private const string Goal = "000";

    /// <summary>Hashes once after an edit, and until the goal is reached after a click.</summary>
    private const string Handler = $$"""
        (async () => {
          const [text, nonce, hash] = this.querySelectorAll('input, output');
          const isMining = event.type === 'click';
          if (isMining && !event.target.matches('button')) return;
          let number = nonce.value, digits;
          do {
            if (isMining) number = (Math.floor(number) + 1) % 2 ** 32;
            const bytes = await crypto.subtle.digest('SHA-256', new TextEncoder().encode(text.value + number));
            digits = Array.from(new Uint8Array(bytes), byte => byte.toString(16).padStart(2, '0')).join('');
          } while (isMining && !digits.startsWith('{{Goal}}'));
          if (isMining) nonce.value = number;
          hash.innerHTML = digits.replace(/^0+/, '<mark>$&</mark>');
        })()
        """;

    /// <inheritdoc/>
    public MimeBundle ToMimeBundle() => new($"""
        <div class="wb-puzzle" style="display:flex;flex-wrap:wrap;gap:12px;align-items:center;padding:12px"
          oninput="{WebUtility.HtmlEncode(Handler)}" onclick="this.oninput(event)">
        <label>Block <input value="{WebUtility.HtmlEncode(Text)}" style="font:inherit;width:12em"></label>
        <label>Nonce <input type="number" value="{Nonce}" style="font:inherit;width:6em"></label>
        <button type="button" style="font:inherit;padding:6px 16px">Mine</button>
        <label style="width:100%">Hash <output style="font-family:monospace;word-break:break-all">{this}</output>
        </label></div>
        """, ToString());

    /// <summary>The SHA-256 hash of the text and the nonce, in hexadecimal.</summary>
    public override string ToString() =>
        Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes($"{Text}{Nonce}")));
}
