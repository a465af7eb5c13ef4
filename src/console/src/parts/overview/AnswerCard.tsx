import { useId } from 'react';
import { Link } from '../router';
import type { Answer } from './answers';

export function AnswerCard({ question, answer, loading }: { question: string; answer: Answer; loading: boolean }) {
  const id = useId();
  return (
    <section
      className={`panel answer tone-${loading ? 'unknown' : answer.tone}`}
      aria-labelledby={id}
      aria-busy={loading}
    >
      <h2 id={id}>{question}</h2>
      <p className="figure">{loading ? 'Checking…' : answer.verdict}</p>
      {!loading &&
        answer.checks.map(({ title, to, tone, value, text }) => (
          <Link key={title} to={to} className="check">
            <span>{title}</span>
            <span className={`badge tone-${tone}`}>{value}</span>
            {text && <small>{text}</small>}
          </Link>
        ))}
    </section>
  );
}
