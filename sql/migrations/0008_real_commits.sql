-- SPDX-License-Identifier: MIT
-- Records what programs with `commit: real` have committed before their message is done.

ALTER TABLE @schema@.in_progress
  DROP CONSTRAINT in_progress_effect_check,
  ADD CONSTRAINT in_progress_effect_check CHECK (effect IN ('none', 'unknown', 'done', 'denied', 'failed')),
  ADD COLUMN began_at timestamptz,
  ADD COLUMN backend integer,
  ADD COLUMN entity_key bytea,
  ADD COLUMN committed_at timestamptz,
  ADD COLUMN is_undecided boolean NOT NULL DEFAULT false;
COMMENT ON COLUMN @schema@.in_progress.began_at IS 'the start of the last attempt with real commits; NULL for an outside call';
COMMENT ON COLUMN @schema@.in_progress.backend IS
  'the server process of the worker of that attempt; 0 behind a pooler; NULL when its program can commit no more';
COMMENT ON COLUMN @schema@.in_progress.entity_key IS 'the key of the row by which that attempt has leased its entity';
COMMENT ON COLUMN @schema@.in_progress.committed_at IS 'the first commit of an earlier attempt';
COMMENT ON COLUMN @schema@.in_progress.is_undecided IS
  'with the effect unknown: the option `interrupted` is still to be applied, when the message comes back';

-- Programs only insert here, so their transactions never conflict because of this table.
CREATE TABLE @schema@.commit_mark (
  token   bigint NOT NULL,
  number  bigint NOT NULL,
  backend integer,
  at      timestamptz NOT NULL,
  PRIMARY KEY (token, number)
);
COMMENT ON TABLE @schema@.commit_mark IS 'what the attempt with this token of in_progress has committed';
COMMENT ON COLUMN @schema@.commit_mark.number IS
  'a mark has the id of its transaction; -1, -2 and so on count transactions that publish; 0 extends the lease until "at"';
COMMENT ON COLUMN @schema@.commit_mark.backend IS 'the server process that may go on committing after a mark';
